package dev.assent.sdk.internal.proxy;

import dev.assent.sdk.AssentException;
import dev.assent.sdk.ConfigurationException;
import dev.assent.sdk.GlobalTransactional;
import dev.assent.sdk.Propagation;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.internal.proxy.TccAnnotationParser.TccMethod;
import dev.assent.sdk.internal.tcc.TccComponents;
import dev.assent.sdk.internal.transaction.AsyncReturnTypes;
import dev.assent.sdk.tcc.Compensable;
import dev.assent.sdk.tcc.Tcc;
import dev.assent.sdk.tcc.TccContext;
import io.grpc.stub.StreamObserver;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.lang.reflect.TypeVariable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads and validates the transaction annotations of a proxied type and its target class. */
public final class AnnotationParser {
    private static final String CONTINUATION = "kotlin.coroutines.Continuation";
    private static final Pattern DURATION = Pattern.compile("(\\d{1,9}) ?(ms|s|min|m)");
    private static final Map<String, Long> UNIT_MILLIS = Map.of("ms", 1L, "s", 1_000L, "min", 60_000L, "m", 60_000L);

    private static final List<Class<? extends Annotation>> ANNOTATION_TYPES =
            List.of(GlobalTransactional.class, Tcc.class, Compensable.class);

    private final Class<?> type;
    private final Class<?> target;
    private final Set<Method> callable;
    private final List<Method> targetMethods;
    private final TccAnnotationParser tccParser;
    private final Map<Method, TransactionAttributes> transactional = new HashMap<>();
    private final List<String> problems = new ArrayList<>();

    /**
     * The transaction attributes of one method.
     *
     * @param voteEarly whether the method's branches vote as soon as it returns
     * @param noRollbackFor the exceptions after which the transaction still commits
     * @param tccMethod the TCC declaration, if the method is a Try
     */
    record TransactionAttributes(
            TransactionOptions options,
            boolean voteEarly,
            List<Class<? extends Exception>> noRollbackFor,
            Optional<TccMethod> tccMethod) {}

    private AnnotationParser(Class<?> type, Class<?> target, TccComponents host) {
        this.type = type;
        this.target = target;
        this.callable = new LinkedHashSet<>(ProxyFactory.methods(type).values());
        this.targetMethods = allMethods(type, target);
        this.tccParser = new TccAnnotationParser(type, targetMethods, host, problems);
    }

    /** Returns all methods of the target class, including private methods and those inherited from the proxied type. */
    private static List<Method> allMethods(Class<?> type, Class<?> target) {
        List<Method> found = new ArrayList<>();
        for (Class<?> each = target; each != null && each != Object.class; each = each.getSuperclass()) {
            found.addAll(Arrays.asList(each.getDeclaredMethods()));
        }
        found.addAll(Arrays.asList(type.getMethods()));
        found.removeIf(Method::isBridge);
        return found;
    }

    /**
     * Returns the attributes of each transactional method of the type.
     *
     * @param host the components against which TCC declarations are checked
     * @throws ConfigurationException if any annotation is invalid; it lists every problem
     */
    static Map<Method, TransactionAttributes> read(Class<?> type, Class<?> target, TccComponents host) {
        AnnotationParser parser = new AnnotationParser(type, target, host);
        parser.read();
        if (!parser.problems.isEmpty()) {
            throw invalid(type, target, parser.problems);
        }
        return Map.copyOf(parser.transactional);
    }

    /**
     * Returns the attributes of one method that a framework intercepts.
     *
     * @throws ConfigurationException if the annotation is invalid; it lists every problem
     */
    static TransactionAttributes read(GlobalTransactional annotation, Method method) {
        Class<?> type = method.getDeclaringClass();
        List<String> problems = new ArrayList<>();
        Optional<TransactionAttributes> declared = declared(method, annotation, Optional.empty(), problems);
        if (!problems.isEmpty()) {
            throw invalid(type, type, problems);
        }
        return declared.orElseThrow();
    }

    /** Implements {@link dev.assent.sdk.spi.FrameworkSupport#findProblems}. */
    public static List<String> findProblems(GlobalTransactional annotation, Method method) {
        List<String> problems = new ArrayList<>();
        Optional<TransactionAttributes> unused = declared(method, annotation, Optional.empty(), problems);
        return problems;
    }

    /**
     * Returns whether a class or one of its supertypes has transactional methods for a framework to intercept.
     *
     * @throws ConfigurationException if any annotation would have no effect
     */
    public static boolean isAnnotated(Class<?> type) {
        if (ProxyFactory.isGenerated(type) || Proxy.isProxyClass(type)) {
            // The class is already a proxy, and its creator applies the annotations.
            return false;
        }
        boolean isAnnotated = false;
        List<String> problems = new ArrayList<>();
        reportComposedAnnotations(type, problems);
        for (Method method : declarations(type).toList()) {
            if (method.isAnnotationPresent(GlobalTransactional.class)
                    || onType(type, method).isPresent()) {
                isAnnotated = true;
                if ((method.getModifiers() & (Modifier.STATIC | Modifier.PRIVATE | Modifier.FINAL)) != 0) {
                    problems.add(displayName(method)
                            + " is static, private or final, so its calls cannot be intercepted. Annotate an"
                            + " overridable method that calls it.");
                }
            }
            if (isTry(method)) {
                problems.add(displayName(method)
                        + " is a TCC method, which this integration does not intercept. Create the object with"
                        + " assent.proxy(…), or use FrameworkSupport.registerTcc(…).");
            }
        }
        if (!problems.isEmpty()) {
            throw invalid(type, type, problems);
        }
        return isAnnotated;
    }

    /** Implements {@link dev.assent.sdk.spi.FrameworkSupport#declaresTcc}. */
    public static boolean declaresTcc(Class<?> type) {
        return !ProxyFactory.isGenerated(type)
                && !Proxy.isProxyClass(type)
                && declarations(type).anyMatch(AnnotationParser::isTry);
    }

    private static boolean isTry(Method method) {
        return method.isAnnotationPresent(Tcc.class) || method.isAnnotationPresent(Compensable.class);
    }

    /**
     * Returns the Try methods of a class that a framework proxies.
     *
     * @throws ConfigurationException if any annotation is invalid; it lists every problem
     */
    static Map<Method, TccMethod> readTcc(Class<?> type, TccComponents host) {
        AnnotationParser parser = new AnnotationParser(type, type, host);
        parser.callable.forEach(parser::read);
        parser.allTypes().forEach(parser::reportUnreachableMethods);
        declarations(type)
                .filter(each -> Modifier.isFinal(each.getModifiers())
                        && ANNOTATION_TYPES.stream()
                                .anyMatch(kind -> annotated(type, each, kind).isPresent()))
                .forEach(each -> parser.problems.add(
                        displayName(each) + " is final, so its calls cannot be intercepted. Make it overridable."));
        if (!parser.problems.isEmpty()) {
            throw invalid(type, type, parser.problems);
        }
        Map<Method, TccMethod> tries = new HashMap<>();
        parser.transactional.forEach((method, each) -> each.tccMethod().ifPresent(tcc -> tries.put(method, tcc)));
        return tries;
    }

    /** Implements {@link dev.assent.sdk.spi.FrameworkSupport#annotationOf}. */
    public static Optional<GlobalTransactional> annotationOf(Class<?> target, Method method) {
        return publicMethod(target, method)
                .filter(implementation -> implementation.isAnnotationPresent(GlobalTransactional.class))
                .or(() -> annotated(target, method, GlobalTransactional.class))
                .map(it -> it.getAnnotation(GlobalTransactional.class))
                .or(() -> onType(target, method));
    }

    /** Returns the annotation of the nearest class, or else interface, that covers the method. */
    private static Optional<GlobalTransactional> onType(Class<?> target, Method method) {
        boolean isCovered = (method.getModifiers() & (Modifier.PUBLIC | Modifier.STATIC)) == Modifier.PUBLIC
                && publicMethod(Object.class, method).isEmpty();
        return supertypes(target).stream()
                .filter(each -> isCovered && each.isAnnotationPresent(GlobalTransactional.class))
                .filter(each -> !each.isInterface()
                        || Arrays.stream(each.getMethods()).anyMatch(declared -> overrides(method, declared)))
                .min(Comparator.comparing(Class::isInterface))
                .filter(each -> declarations(target).noneMatch(declared -> isTccPhase(method, declared)))
                .map(each -> each.getAnnotation(GlobalTransactional.class));
    }

    /** Returns whether the declaration is a Try, and the method is that Try or its Confirm or Cancel. */
    private static boolean isTccPhase(Method method, Method declared) {
        Tcc tcc = declared.getAnnotation(Tcc.class);
        Compensable step = declared.getAnnotation(Compensable.class);
        boolean isNamed = (tcc != null && List.of(tcc.confirm(), tcc.cancel()).contains(method.getName()))
                || (step != null && step.by().equals(method.getName()));
        return (isNamed && mayComplete(method, declared))
                || (isTry(declared) && (overrides(method, declared) || overrides(declared, method)));
    }

    /** Returns whether each parameter of the method could receive an argument, the result or the context of the Try. */
    private static boolean mayComplete(Method method, Method tryMethod) {
        Class<?>[] arguments = tryMethod.getParameterTypes();
        Class<?> result =
                MethodType.methodType(tryMethod.getReturnType()).wrap().returnType();
        return IntStream.range(0, method.getParameterCount()).allMatch(i -> {
            Class<?> taken = method.getParameterTypes()[i];
            return taken == TccContext.class
                    || (i < arguments.length && areRelated(taken, arguments[i]))
                    || areRelated(MethodType.methodType(taken).wrap().returnType(), result);
        });
    }

    private static boolean areRelated(Class<?> one, Class<?> other) {
        return one.isAssignableFrom(other) || other.isAssignableFrom(one);
    }

    /** Reports annotations that carry {@link GlobalTransactional}. They would otherwise be ignored silently. */
    private static void reportComposedAnnotations(Class<?> type, List<String> problems) {
        Stream.<AnnotatedElement>concat(supertypes(type).stream(), declarations(type))
                .flatMap(each -> Arrays.stream(each.getDeclaredAnnotations()))
                .map(Annotation::annotationType)
                .filter(kind -> kind.isAnnotationPresent(GlobalTransactional.class))
                .distinct()
                .forEach(kind -> problems.add("@" + kind.getSimpleName()
                        + " is annotated with @GlobalTransactional, which has no effect on an annotation. Put"
                        + " @GlobalTransactional on the method or type itself."));
    }

    private static Optional<Method> publicMethod(Class<?> type, Method like) {
        try {
            return Optional.of(type.getMethod(like.getName(), like.getParameterTypes()));
        } catch (NoSuchMethodException e) {
            return Optional.empty();
        }
    }

    /** Returns a type and its supertypes, the type first. */
    private static Set<Class<?>> supertypes(Class<?> type) {
        Set<Class<?>> all = new LinkedHashSet<>();
        for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
            addInterfaces(each, all);
        }
        return all;
    }

    /** Returns the methods that a type and its supertypes declare, the type's own first. */
    static Stream<Method> declarations(Class<?> type) {
        return supertypes(type).stream()
                .flatMap(each -> Arrays.stream(each.getDeclaredMethods()))
                .filter(each -> !each.isBridge());
    }

    /** Returns the nearest declaration of a method that has the annotation. Java does not inherit it. */
    private static Optional<Method> annotated(Class<?> type, Method method, Class<? extends Annotation> kind) {
        return Stream.concat(Stream.of(method), declarations(type))
                .filter(each -> each.isAnnotationPresent(kind) && overrides(method, each))
                .findFirst();
    }

    /** Returns whether a method has the signature of a declaration, whose generic parameters may be wider. */
    static boolean overrides(Method method, Method declared) {
        return isImplementedBy(declared, method)
                && IntStream.range(0, method.getParameterCount())
                        .allMatch(i -> declared.getParameterTypes()[i] == method.getParameterTypes()[i]
                                || (declared.getGenericParameterTypes()[i] instanceof TypeVariable<?>
                                        && declared.getDeclaringClass() != method.getDeclaringClass()));
    }

    private void read() {
        problems.addAll(ProxyFactory.problems(type));
        reportComposedAnnotations(target, problems);
        callable.forEach(this::read);
        allTypes().forEach(this::reportUnreachableMethods);
        if (transactional.isEmpty() && problems.isEmpty()) {
            problems.add(
                    "No method is annotated with @GlobalTransactional, @Tcc or @Compensable, so the proxy would have"
                            + " no effect. Annotate the transactional methods in "
                            + type.getSimpleName() + " or in " + target.getSimpleName() + ".");
        }
    }

    // ---- reading one method ----

    private void read(Method method) {
        Optional<GlobalTransactional> global =
                declared(method, GlobalTransactional.class).or(() -> onType(target, method));
        Optional<TccAnnotationParser.TccAttributes> tcc =
                declared(method, Tcc.class).map(TccAnnotationParser.TccAttributes::of);
        Optional<TccAnnotationParser.TccAttributes> step =
                declared(method, Compensable.class).map(TccAnnotationParser.TccAttributes::of);
        if (tcc.isPresent() && step.isPresent()) {
            problems.add(displayName(method)
                    + " has both @Tcc and @Compensable. Keep @Tcc if the operation has a Confirm, and"
                    + " @Compensable otherwise.");
        }
        Method declaration = annotated(type, method, tcc.isPresent() ? Tcc.class : Compensable.class)
                .orElse(method);
        Optional<TccMethod> tccMethod = tcc.or(() -> step)
                .flatMap(annotation ->
                        tccParser.read(declaration, implementing(method).orElse(method), annotation));
        if (global.isPresent()) {
            register(method, global.get(), tccMethod);
        } else if (tccMethod.isPresent()) {
            TransactionOptions inside = TransactionOptions.propagation(Propagation.MANDATORY);
            transactional.put(method, new TransactionAttributes(inside, false, List.of(), tccMethod));
        }
    }

    private <A extends Annotation> Optional<A> declared(Method method, Class<A> kind) {
        Optional<A> onType = annotated(type, method, kind).map(it -> it.getAnnotation(kind));
        Optional<A> onTarget = implementing(method).map(it -> it.getAnnotation(kind));
        if (onType.isPresent() && onTarget.isPresent() && !onType.equals(onTarget)) {
            problems.add(displayName(method) + " has different annotations in "
                    + method.getDeclaringClass().getSimpleName() + " and in " + target.getSimpleName()
                    + ". Keep one of them.");
        }
        // The annotation may also be on an overridden method of a superclass, or of another interface.
        return onTarget.or(() -> onType)
                .or(() -> annotated(target, implementing(method).orElse(method), kind)
                        .map(it -> it.getAnnotation(kind)));
    }

    /**
     * Returns the target's method that implements the given method. A generic interface may declare wider parameter
     * types.
     */
    private Optional<Method> implementing(Method method) {
        List<Method> candidates = targetMethods.stream()
                .filter(each -> !each.getDeclaringClass().isInterface()
                        && (each.getModifiers() & (Modifier.STATIC | Modifier.PRIVATE)) == 0
                        && isImplementedBy(method, each))
                .toList();
        return candidates.stream()
                .filter(each -> hasParametersOf(method, each))
                .findFirst()
                .or(() -> candidates.stream()
                        .findFirst()
                        .filter(first -> candidates.stream().allMatch(each -> hasParametersOf(first, each))))
                // A compiler-generated bridge method has the annotations of the method that it calls.
                .or(() -> publicMethod(target, method));
    }

    private static boolean hasParametersOf(Method one, Method other) {
        return Arrays.equals(one.getParameterTypes(), other.getParameterTypes());
    }

    private void register(Method method, GlobalTransactional annotation, Optional<TccMethod> tccMethod) {
        declared(method, annotation, tccMethod, problems).ifPresent(declared -> transactional.put(method, declared));
        if (tccMethod.isPresent() && annotation.noRollbackFor().length > 0) {
            problems.add(displayName(method) + " is a TCC method, whose work is rolled back on any exception. Remove"
                    + " noRollbackFor, and call the method inside tx.attempt(…).");
        }
        Propagation level = annotation.propagation();
        if (tccMethod.isPresent() && (level == Propagation.NEVER || level == Propagation.NOT_SUPPORTED)) {
            problems.add(displayName(method) + " is a TCC method and needs a transaction, but has propagation = "
                    + level + ". Change the propagation level or remove the TCC annotation.");
        }
    }

    private static Optional<TransactionAttributes> declared(
            Method method, GlobalTransactional annotation, Optional<TccMethod> tccMethod, List<String> problems) {
        Class<?> returned = method.getReturnType();
        boolean isStage = returned.equals(CompletionStage.class) || returned.equals(CompletableFuture.class);
        if (!isStage && AsyncReturnTypes.isAsync(returned)) {
            problems.add(displayName(method) + " returns a " + returned.getSimpleName()
                    + ", whose work would continue after the commit. Return the result itself, a"
                    + " CompletionStage or a CompletableFuture.");
        }
        if (Arrays.stream(method.getParameterTypes())
                .anyMatch(each -> each.getName().equals(CONTINUATION))) {
            problems.add(displayName(method)
                    + " is a suspending function, whose work would continue after the commit. Annotate a"
                    + " function that waits for it or returns a CompletableFuture.");
        }
        if (Arrays.asList(method.getParameterTypes()).contains(StreamObserver.class)) {
            problems.add(displayName(method)
                    + " takes a gRPC StreamObserver, so it would respond before the commit. Annotate a method"
                    + " that it calls instead.");
        }
        if (Arrays.stream(annotation.noRollbackFor()).anyMatch(AssentException.class::isAssignableFrom)) {
            problems.add(displayName(method) + " lists an AssentException in noRollbackFor, but these always roll back."
                    + " Catch it inside the method instead.");
        }
        return options(method, annotation, problems)
                .map(options -> new TransactionAttributes(
                        options, annotation.voteEarly(), List.of(annotation.noRollbackFor()), tccMethod));
    }

    private static Optional<TransactionOptions> options(
            Method method, GlobalTransactional annotation, List<String> problems) {
        TransactionOptions defaults = TransactionOptions.DEFAULT;
        if (annotation.protocol().length > 1) {
            problems.add(displayName(method) + " lists several protocols. Keep one of them.");
        }
        Matcher duration = DURATION.matcher(
                annotation.timeout().isEmpty()
                        ? defaults.timeout().toMillis() + "ms"
                        : annotation.timeout().strip());
        String why = "";
        if (duration.matches()) {
            long unitMillis = UNIT_MILLIS.getOrDefault(duration.group(2), 1L);
            Duration timeout = Duration.ofMillis(Long.parseLong(duration.group(1)) * unitMillis);
            try {
                return Optional.of(new TransactionOptions(
                        timeout,
                        annotation.returnAfter(),
                        annotation.propagation(),
                        Arrays.stream(annotation.protocol()).findFirst().orElse(defaults.protocol())));
            } catch (IllegalArgumentException e) {
                why = " (" + e.getMessage() + ")";
            }
        }
        problems.add(displayName(method) + " has timeout = \"" + annotation.timeout() + "\"" + why
                + ". Use an integer and a unit (ms, s, min), from 10ms to 10min, such as \"10s\".");
        return Optional.empty();
    }

    // ---- annotated methods that the proxy cannot intercept ----

    private Set<Class<?>> allTypes() {
        Set<Class<?>> found = new LinkedHashSet<>();
        addInterfaces(type, found);
        for (Class<?> each = target; each != null && each != Object.class; each = each.getSuperclass()) {
            found.add(each);
        }
        return found;
    }

    private static void addInterfaces(Class<?> each, Set<Class<?>> found) {
        if (found.add(each)) {
            for (Class<?> superinterface : each.getInterfaces()) {
                addInterfaces(superinterface, found);
            }
        }
    }

    private void reportUnreachableMethods(Class<?> declaring) {
        Arrays.stream(declaring.getDeclaredMethods())
                .filter(method -> ANNOTATION_TYPES.stream().anyMatch(method::isAnnotationPresent) && !method.isBridge())
                .sorted((one, other) -> one.getName().compareTo(other.getName()))
                .forEach(method ->
                        unreachableReason(method).ifPresent(why -> problems.add(displayName(method) + " " + why)));
    }

    private Optional<String> unreachableReason(Method method) {
        int modifiers = method.getModifiers();
        if (Modifier.isStatic(modifiers) || Modifier.isPrivate(modifiers)) {
            return Optional.of("is " + (Modifier.isStatic(modifiers) ? "static" : "private")
                    + ", so a proxy cannot intercept it. Annotate the interface method that calls it.");
        }
        boolean isAlreadyReported = !type.isInterface() && Modifier.isFinal(modifiers);
        if (isAlreadyReported || callable.stream().anyMatch(each -> isImplementedBy(each, method))) {
            return Optional.empty();
        }
        return Optional.of("is not declared in " + type.getSimpleName()
                + ", so the proxy cannot intercept it. Declare it there, or remove the annotation.");
    }

    /**
     * Matches methods by name and parameter types. A generic interface may declare wider parameter types than the
     * class.
     */
    private static boolean isImplementedBy(Method declared, Method implementing) {
        Class<?>[] wide = declared.getParameterTypes();
        Class<?>[] narrow = implementing.getParameterTypes();
        if (!declared.getName().equals(implementing.getName()) || wide.length != narrow.length) {
            return false;
        }
        for (int i = 0; i < wide.length; i++) {
            if (!wide[i].isAssignableFrom(narrow[i])) {
                return false;
            }
        }
        return true;
    }

    /** Creates the exception that reports invalid declarations of a type and its target class. */
    static ConfigurationException invalid(Class<?> type, Class<?> target, List<String> problems) {
        return new ConfigurationException(
                "Cannot create a proxy of " + type.getName() + " for " + target.getName() + ":", problems);
    }

    static String displayName(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName() + "(…)";
    }
}
