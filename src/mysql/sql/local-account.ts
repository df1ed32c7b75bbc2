/** Identifies the local account `mysql`, which programs inside a member's pod use. */

/** The hosts from which the pod's local account `mysql` logs in. */
export const LOCAL_HOSTS: readonly string[] = ['localhost', '127.0.0.251', '::1'];

/**
 * An SQL condition that the row `t` of performance_schema.threads is a session of the pod's local account.
 * That account connects over the Unix socket, or from a loopback address to the administrative interface
 * (scripts/member/admin.sh).
 */
export const IS_LOCAL_ACCOUNT = `(t.PROCESSLIST_USER = 'mysql' AND t.PROCESSLIST_HOST IN ('${LOCAL_HOSTS.join("', '")}'))`;
