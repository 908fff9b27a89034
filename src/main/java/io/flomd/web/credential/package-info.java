/**
 * Authentication and authorization of HTTP requests.
 *
 * <p>{@link io.flomd.web.credential.CredentialFilter} identifies the {@link io.flomd.web.credential.Caller} of each
 * request. It checks a bearer token against the configured {@link io.flomd.web.credential.Tokens} and then against the
 * identity provider, if there is one. For requests without a token, {@link io.flomd.web.credential.LoopbackTrust}
 * decides the roles. API routes check roles themselves, and {@link io.flomd.web.credential.RoleFilter} protects the
 * other endpoints. Start with {@code CredentialFilter}.
 */
@NullMarked
package io.flomd.web.credential;

import org.jspecify.annotations.NullMarked;
