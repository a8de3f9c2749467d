// What real OpenID Connect providers do, for the provider of the tests. Each profile names its sources.

/**
 * @typedef {{ preferred_username?: string, groups?: string[], roles?: string[], email?: string, email_verified?: boolean, hd?: string }} Account
 * @typedef {object} Profile
 * @property {string[]} scopes the published scopes besides `openid`
 * @property {string[]} [allowed] the scopes that the client may request, if not all; any other gets `invalid_scope`
 * @property {(account: Account, scopes: string[], isIdToken: boolean) => object} claims
 * @property {string} [issuer] a fixed issuer, whose name the test must lead to the provider
 * @property {number} [accessSeconds] the lifetime of access tokens, if the provider also sends refresh tokens unasked
 * @property {boolean} [ignoresMaxAge] whether tokens have no `auth_time`
 * @property {'client' | 'only'} [hs256] whether this client's tokens, or all tokens, have HS256
 * @property {Record<string, [status: number, error: string]>} [errors] what the token endpoint sends in place of a standard error
 */

/** The claim that an Action adds at Auth0. */
export const AUTH0_ROLES = 'https://example.test/roles';
/** Every claim that a profile sends. */
export const CLAIMS = ['sub', 'name', 'preferred_username', 'email', 'email_verified', 'groups', 'groups_direct', 'roles', 'hd', AUTH0_ROLES];

/** The standard claims of the scopes `profile` and `email` (OpenID Connect Core 1.0, 5.4). @param {Account} account @param {string[]} scopes */
const standard = ({ preferred_username, email, email_verified }, scopes) => ({
    ...(scopes.includes('profile') && { preferred_username }),
    ...(scopes.includes('email') && { email, email_verified }),
});
/** @param {Account} account @param {string[]} scopes */
const withGroups = (account, scopes) => ({ ...standard(account, scopes), ...(scopes.includes('groups') && { groups: account.groups }) });

/** @satisfies {Record<string, Profile>} */
export const profiles = {
    // authelia/authelia, openid-connect-1.0-claims.md: names and groups are only in the userinfo.
    authelia: { scopes: ['profile', 'email', 'groups'], claims: (account, scopes, isIdToken) => (isIdToken ? {} : withGroups(account, scopes)) },
    // pocket-id/pocket-id, claims_service.go: groups need their scope. An address is unverified by default (appconfig/model.go).
    pocketId: { scopes: ['profile', 'email', 'groups'], claims: withGroups },
    // The org server. github.com/gibson9583/oie-oidc-auth/wiki/Provider-Okta: groups need their scope, and the application's filter.
    // Only the userinfo has `email_verified` (slashid.com/blog/sso-safe-email-claim).
    okta: {
        scopes: ['profile', 'email', 'groups'],
        claims: (account, scopes, isIdToken) => ({ ...withGroups(account, scopes), ...(isIdToken && { email_verified: undefined }) }),
    },
    // keycloak/keycloak: OIDCWellKnownProvider publishes every scope of the realm, here also one that only another client has, and
    // AuthorizationEndpoint refuses that before any sign-in. A mapper of the client sends full paths, and nothing without a group.
    keycloak: {
        scopes: ['profile', 'email', 'groups'],
        allowed: ['profile', 'email'],
        claims: (account) => ({ ...standard(account, ['profile', 'email']), groups: account.groups?.length ? account.groups.map((group) => '/' + group) : undefined }),
        errors: { invalid_client: [401, 'unauthorized_client'] },
    },
    // gitlabhq/gitlabhq, doc/integration/openid_connect_provider.md: `groups` needs no scope, and is only in the userinfo.
    // github.com/openshift/console/issues/10518: the scope `groups` is refused.
    gitlab: {
        scopes: ['profile', 'email', 'read_user'],
        claims: (account, scopes, isIdToken) => ({ ...standard(account, scopes), [isIdToken ? 'groups_direct' : 'groups']: account.groups }),
    },
    // developers.google.com/identity/openid-connect/reference: no groups; `hd` only for an account that a domain manages.
    // developers.google.com/identity/siwg/security-bundle: no `auth_time` by default.
    google: {
        issuer: 'https://accounts.google.com',
        scopes: ['profile', 'email'],
        claims: (account, scopes) => ({ ...standard(account, scopes), preferred_username: undefined, hd: account.hd }),
        ignoresMaxAge: true,
    },
    // MicrosoftDocs/entra-docs, id-token-claims-reference.md: above 200 groups, the token only refers to them; no `email_verified`.
    // github.com/canonical/lxd/issues/14141: the scope `groups` is refused.
    entra: {
        scopes: ['profile', 'email'],
        claims: (account, scopes, isIdToken) => ({
            ...standard(account, scopes),
            email_verified: undefined,
            ...(isIdToken && { roles: account.roles }),
            ...(isIdToken &&
                ((account.groups ?? []).length > 200
                    ? { _claim_names: { groups: 'src1' }, _claim_sources: { src1: { endpoint: 'https://graph.example.test/getMemberObjects' } } }
                    : { groups: account.groups })),
        }),
    },
    // auth0.com/docs/tokens/create-namespaced-custom-claims: `groups` and `roles` are reserved, so an Action sets a claim that is a URL.
    // github.com/auth0/express-openid-connect/issues/363: a wrong secret gets `access_denied`.
    auth0: {
        scopes: ['profile', 'email'],
        claims: (account, scopes) => ({ ...standard(account, scopes), [AUTH0_ROLES]: account.groups }),
        errors: { invalid_client: [401, 'access_denied'] },
    },
    // github.com/goauthentik/authentik/issues/4824: without a signing key, HS256 and no published key.
    authentikWithoutKey: { scopes: ['profile', 'email'], claims: standard, hs256: 'only' },
};
