package dev.assent.protocol.access;

import dev.assent.api.ResourceName;
import java.util.List;

/**
 * The authenticated sender of a call, with its grant.
 *
 * @param resources the resources that a service may serve
 */
public record Caller(Identity identity, Role role, List<ResourceName> resources) {
    /** Any caller of a node without TLS. It has every role and may serve every resource. */
    public static final Caller ANONYMOUS = new Caller(Identity.ANONYMOUS, Role.ADMIN, List.of());

    public Caller {
        resources = List.copyOf(resources);
    }

    /** Returns whether the caller has the permissions of the role. */
    public boolean has(Role required) {
        return identity.isAnonymous() || role.includes(required);
    }

    public boolean mayServe(ResourceName resource) {
        return identity.isAnonymous() || resources.contains(resource);
    }

    /** Returns whether this grant permits everything that the earlier grant did. */
    public boolean includes(Caller earlier) {
        return has(earlier.role) && resources.containsAll(earlier.resources);
    }
}
