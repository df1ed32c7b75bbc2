/**
 * Reads the optional fields of a primary's report: the pooler's setup, the missing databases and the checksum
 * of the accounts.
 */
import { readDeclaredChecksum } from '../accounts/accounts-checksum.ts';
import { missingDatabases } from '../accounts/database-ddl.ts';
import type { ReportOptions, SuccessfulReport } from '../members-interface.ts';
import { readPoolerInstallation } from '../pooler/read-installation-state.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';

export async function withPrimaryDetails(
  report: SuccessfulReport,
  session: MemberSession,
  { withPoolerSetup, expectedDatabases = [], declaredUsers = [] }: ReportOptions,
): Promise<SuccessfulReport> {
  if (report.role !== 'PRIMARY' || !session.dialect.users) return report;
  try {
    // A Mysql that has ever applied spec.users may have former users to watch, even if it declares none now.
    const mayHaveUsers = declaredUsers.length > 0 || report.users !== undefined;
    const accountsChecksum = mayHaveUsers && (await readDeclaredChecksum(session.server, declaredUsers));
    return {
      ...report,
      ...(withPoolerSetup && { poolerSetup: await readPoolerInstallation(session.server) }),
      ...(expectedDatabases.length > 0 && {
        missingDatabases: await missingDatabases(session, expectedDatabases),
      }),
      ...(accountsChecksum && { accountsChecksum }),
    };
  } catch (error) {
    // The server refuses these queries during an election, and the rest of the report is still needed.
    if (serverError(error) === undefined) throw error;
    return report;
  }
}
