/** status.routing: whether a failover needs the function. Each member's agent tries its access to the API server and publishes the result. */
import type { MysqlStatus } from '../../api/mysql.ts';
import type { Facts } from '../facts/facts.ts';

export function routingOf({ observed }: Facts): MysqlStatus['routing'] {
  return observed.mysql.status?.routing;
}
