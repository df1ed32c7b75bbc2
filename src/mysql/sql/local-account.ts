/** Of the pod's own account `mysql`. */
export const LOCAL_HOSTS: readonly string[] = ['localhost', '127.0.0.251', '::1'];

/**
 * SQL on a row `t` of performance_schema.threads: the session is of the pod's own account. That comes over the
 * socket, or from a loopback address to the administrative interface (scripts/member/admin.sh).
 */
export const IS_LOCAL_ACCOUNT = `(t.PROCESSLIST_USER = 'mysql' AND t.PROCESSLIST_HOST IN ('${LOCAL_HOSTS.join("', '")}'))`;
