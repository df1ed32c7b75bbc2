/** Replaces the data of a member outside its group by a clone. */

import type { Access } from '../members-interface.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import type { HostAndPort } from './admin-port-probe-sql.ts';
import { lastClone } from './clone-status-and-threshold.ts';

/**
 * Clones the first of the donors that works. A donor serves one clone at a time, and so refuses while it is
 * being backed up. Throws the error of the last donor if all fail.
 */
export async function cloneFromAny(
  session: MemberSession,
  [donor, ...others]: readonly HostAndPort[],
  login: Access['replication'],
): Promise<void> {
  if (!donor) return;
  try {
    await cloneFrom(session, donor, login);
  } catch (error) {
    if (others.length === 0 || serverError(error) === undefined) throw error;
    await cloneFromAny(session, others, login);
  }
}

async function cloneFrom(
  session: MemberSession,
  { host, port }: HostAndPort,
  { user, password }: Access['replication'],
): Promise<void> {
  const { server, dialect } = session;
  await server.query(`SET GLOBAL clone_valid_donor_list = ${quoteText(`${host}:${port}`)}`);
  await server.query('SET GLOBAL super_read_only = OFF');
  // If an earlier, failed clone has dropped the data, reset the GTIDs too. This clone overwrites the status
  // of that one, so after an early failure nothing would show that the data behind those GTIDs is gone.
  if (dialect.forgetTransactions && (await lastClone(session)).hasDroppedData)
    await server.query(dialect.forgetTransactions);
  try {
    await server.query(
      `CLONE INSTANCE FROM ${quoteText(user)}@${quoteText(host)}:${port} IDENTIFIED BY ${quoteText(password)} REQUIRE SSL`,
    );
  } catch (error) {
    // A lost connection is expected, because the server exits after a clone to restart with the new data.
    if (serverError(error) === undefined) return;
    await server.query('SET GLOBAL super_read_only = ON');
    throw error;
  }
}
