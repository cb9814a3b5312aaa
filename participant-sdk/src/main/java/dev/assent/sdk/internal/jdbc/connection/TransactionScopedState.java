package dev.assent.sdk.internal.jdbc.connection;

import dev.assent.sdk.internal.jdbc.sql.ClassifiedSql;
import dev.assent.sdk.spi.dialect.TransactionScopeDialect;
import dev.assent.sdk.spi.dialect.TransactionScopeDialect.Change;
import dev.assent.sdk.spi.dialect.TransactionScopeDialect.Scope;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Confines transaction-scoped state, such as local settings, to the work unit that created it. Guarded by the branch's
 * lock.
 *
 * <p>Invariant: no statement runs under the transaction-scoped state of another work unit. Before a statement, the
 * state of ended units is ended as a commit would end it. If that is impossible, or the other unit is still open, the
 * statement is refused. Ending the state this late saves the round trip after the last unit.
 */
final class TransactionScopedState {
    private static final long IN_EFFECT = -1;

    private final Connection physical;
    private final TransactionScopeDialect dialect;
    private final SavepointStack units;
    /** The changes in the order they were made. An ended change stays as long as a rollback could bring it back. */
    private final List<Entry> entries = new ArrayList<>();

    /** An SQL string with the parameters of one execution, if the dialect needs them. */
    record Execution(ClassifiedSql sql, Map<Integer, String> parameters) {}

    /** A change, with the positions among the savepoints at which it was made and ended. */
    private static final class Entry {
        final Change change;
        final long unit;
        final long madeAt;
        Optional<String> before = Optional.empty();
        long endedAt = IN_EFFECT;

        Entry(Change change, long unit, long madeAt) {
            this.change = change;
            this.unit = unit;
            this.madeAt = madeAt;
        }

        boolean is(Scope scope) {
            return change.scope() == scope;
        }

        boolean isSetting() {
            return is(Scope.LOCAL) || is(Scope.LOCAL_USER);
        }
    }

    TransactionScopedState(Connection physical, TransactionScopeDialect dialect, SavepointStack units) {
        this.physical = physical;
        this.dialect = dialect;
        this.units = units;
    }

    boolean needsParameters(String sql) {
        return dialect.needsParameters(sql);
    }

    /** Ends the state of ended units, or throws if the given unit would see the state of another unit. */
    void isolate(long unit) throws SQLException {
        if (entries.isEmpty()) {
            return;
        }
        List<Entry> others = inEffect(entry -> entry.unit != unit || !units.isOpen(unit));
        for (Entry entry : others) {
            if (entry.is(Scope.TRANSACTION)) {
                throw refusal(
                        entry,
                        "Name the setting and its scope with literals or parameters, use setReadOnly() and"
                                + " setTransactionIsolation() for the mode, or do all work in one work unit.");
            }
        }
        // The server runs all deferred checks together, and those of an open unit are not due yet.
        boolean isCheckDue = inEffect(entry -> entry.is(Scope.DEFERRED_CHECKS) && units.isOpen(entry.unit))
                .isEmpty();
        List<Entry> ending = others.stream()
                .filter(entry -> entry.isSetting() ? !units.isOpen(entry.unit) : isCheckDue)
                .toList();
        if (!isCheckDue && !ending.isEmpty()) {
            requireNoOverdueChecks();
        }
        end(ending);
        List<Entry> open = others.stream()
                .filter(entry -> entry.isSetting() && units.isOpen(entry.unit))
                .toList();
        List<Optional<String>> values = read(open);
        for (int i = 0; i < open.size(); i++) {
            if (!values.get(i).orElse("").equals(open.get(i).before.orElse(""))) {
                throw refusal(open.get(i), "Commit that work unit first, or use its connection.");
            }
        }
    }

    /** Throws if an ended unit has deferred checks left, because they would run under the settings that change next. */
    void requireNoOverdueChecks() throws SQLException {
        for (Entry entry : inEffect(entry -> entry.is(Scope.DEFERRED_CHECKS) && !units.isOpen(entry.unit))) {
            throw refusal(entry, "Commit one work unit with deferred constraints before you begin the next.");
        }
    }

    boolean hasDeferredChecks(long unit) {
        return !entries.isEmpty()
                && !inEffect(entry -> entry.is(Scope.DEFERRED_CHECKS) && entry.unit == unit)
                        .isEmpty();
    }

    private static SQLException refusal(Entry entry, String remedy) {
        return new SQLFeatureNotSupportedException("Cannot run this statement inside the global transaction: another"
                + " work unit changed " + entry.change.name() + " for its own transaction, and the change would apply"
                + " here too. " + remedy);
    }

    /**
     * Records the changes that statements are about to make. Call this after the unit's savepoints are set.
     *
     * @return whether they may change a setting
     */
    boolean record(long unit, Collection<Execution> executions) throws SQLException {
        Set<Change> changes = new LinkedHashSet<>();
        for (Execution each : executions) {
            changes.addAll(
                    dialect.changes(physical, each.sql().text(), each.sql().effect(), each.parameters()));
        }
        List<Entry> added = new ArrayList<>();
        for (Change change : changes) {
            if (change.scope() == Scope.SESSION) {
                markEnded(inEffect(entry -> entry.change.name().equals(change.name())));
            } else if (inEffect(entry -> entry.unit == unit && entry.change.equals(change))
                    .isEmpty()) {
                added.add(new Entry(change, unit, units.position()));
            }
        }
        List<Entry> settings = added.stream().filter(Entry::isSetting).toList();
        List<Optional<String>> values = read(settings);
        for (int i = 0; i < settings.size(); i++) {
            settings.get(i).before = values.get(i);
        }
        entries.addAll(added);
        return changes.stream().anyMatch(change -> change.scope() != Scope.DEFERRED_CHECKS);
    }

    /** Returns to the session's user, whose privileges the SDK's own statements need. */
    void restoreUser() throws SQLException {
        if (!inEffect(entry -> entry.is(Scope.LOCAL_USER)).isEmpty()) {
            end(inEffect(entry -> !entry.is(Scope.TRANSACTION)));
        }
    }

    /** Records a rollback to a savepoint, which undoes later changes and also undoes the ending of earlier ones. */
    void onRolledBackTo(long mark) {
        // PostgreSQL keeps a SET CONSTRAINTS that ran under a later savepoint, if that savepoint was released.
        entries.removeIf(entry -> entry.madeAt >= mark && (mark == 0 || !entry.is(Scope.DEFERRED_CHECKS)));
        entries.stream().filter(entry -> entry.endedAt >= mark).forEach(entry -> entry.endedAt = IN_EFFECT);
    }

    private void end(List<Entry> ending) throws SQLException {
        // Deferred triggers must still see the settings of their unit.
        if (ending.stream().anyMatch(entry -> entry.is(Scope.DEFERRED_CHECKS))) {
            dialect.runDeferredChecks(physical);
        }
        List<Entry> settings =
                new ArrayList<>(ending.stream().filter(Entry::isSetting).toList());
        Collections.reverse(settings);
        if (!settings.isEmpty()) {
            dialect.restore(
                    physical,
                    names(settings),
                    settings.stream().map(entry -> entry.before).toList());
        }
        markEnded(ending);
    }

    private void markEnded(List<Entry> ended) {
        ended.forEach(entry -> entry.endedAt = units.position());
        entries.removeIf(entry -> entry.endedAt != IN_EFFECT && !units.hasSavepointIn(entry.madeAt, entry.endedAt));
    }

    private List<Optional<String>> read(List<Entry> settings) throws SQLException {
        return settings.isEmpty() ? List.of() : dialect.read(physical, names(settings));
    }

    private static List<String> names(List<Entry> settings) {
        return settings.stream().map(entry -> entry.change.name()).toList();
    }

    private List<Entry> inEffect(Predicate<Entry> filter) {
        return entries.stream()
                .filter(entry -> entry.endedAt == IN_EFFECT && filter.test(entry))
                .toList();
    }
}
