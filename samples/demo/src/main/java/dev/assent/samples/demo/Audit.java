package dev.assent.samples.demo;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.samples.demo.PurchaseOutcome.Verdict;
import dev.assent.samples.shop.ShopDatabase;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the databases of the stopped services with the outcomes that the buyers received, without using Assent. Each
 * purchase must be in all three databases or in none, matching its outcome, and goods and money must add up.
 *
 * @param differences one description for each mismatch
 * @param inDoubt the number of remaining prepared branches and holds on goods or money
 */
public record Audit(List<String> differences, int inDoubt) {
    private static final Set<String> SERVICES_WITH_HOLDS = Set.of("inventory", "payments");

    static Audit of(ShopDatabases databases, List<PurchaseOutcome> outcomes) throws SQLException {
        List<String> differences = new ArrayList<>();
        Map<String, Set<String>> found = new HashMap<>();
        int inDoubt = 0;
        for (String service : ShopProcesses.SERVICES) {
            try (HikariDataSource pool = databases.open(service);
                    Connection connection = pool.getConnection()) {
                inDoubt += ShopDatabase.countPrepared(connection, service + "-db");
                inDoubt += SERVICES_WITH_HOLDS.contains(service) ? count(connection, "SELECT COUNT(*) FROM held") : 0;
                String table = tableOf(service);
                for (String purchase : strings(connection, "SELECT purchase FROM " + table)) {
                    found.computeIfAbsent(purchase, p -> new HashSet<>()).add(service);
                }
                compareSums(service, connection, differences);
            }
        }
        comparePurchases(outcomes, found, differences);
        return new Audit(List.copyOf(differences), inDoubt);
    }

    private static String tableOf(String service) {
        return switch (service) {
            case "orders" -> "orders";
            case "inventory" -> "taken";
            default -> "charge";
        };
    }

    private static void compareSums(String service, Connection connection, List<String> differences)
            throws SQLException {
        int wrong = switch (service) {
            case "inventory" ->
                count(
                        connection,
                        "SELECT COUNT(*) FROM shelf s WHERE stock + COALESCE((SELECT SUM(quantity) FROM taken t"
                                + " WHERE t.item = s.item), 0) <> " + ShopDatabase.OPENING_STOCK);
            case "payments" ->
                count(
                        connection,
                        "SELECT COUNT(*) FROM account a WHERE cents + COALESCE((SELECT SUM(cents) FROM charge c"
                                + " WHERE c.customer = a.customer), 0) <> " + ShopDatabase.OPENING_CENTS);
            default -> 0;
        };
        if (wrong > 0) {
            differences.add(service + ": " + wrong + " rows do not add up to their initial value");
        }
    }

    private static void comparePurchases(
            List<PurchaseOutcome> outcomes, Map<String, Set<String>> found, List<String> differences) {
        Map<String, Set<String>> unexplained = new HashMap<>(found);
        for (PurchaseOutcome one : outcomes) {
            Set<String> services = unexplained.remove(one.purchase().id());
            int places = services == null ? 0 : services.size();
            int expected = one.verdict() == Verdict.COMMITTED ? ShopProcesses.SERVICES.size() : 0;
            boolean isAtomic = places == 0 || places == ShopProcesses.SERVICES.size();
            if (!isAtomic || (one.verdict() != Verdict.UNKNOWN && places != expected)) {
                differences.add(one.purchase().id() + " was reported as " + one.verdict() + " and is in " + services);
            }
        }
        unexplained.forEach((purchase, services) ->
                differences.add(purchase + " is in " + services + ", but no buyer reported it"));
    }

    private static int count(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(sql)) {
            found.next();
            return found.getInt(1);
        }
    }

    private static List<String> strings(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(sql)) {
            List<String> strings = new ArrayList<>();
            while (found.next()) {
                strings.add(found.getString(1));
            }
            return strings;
        }
    }
}
