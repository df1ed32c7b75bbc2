/** Reads the optional fields of a primary's report: the pooler's setup and the missing databases. */
import { missingDatabases } from '../accounts/databases.ts';
import type { MemberAnswer, ReportOptions } from '../members.ts';
import { readSetup } from '../pooler/setup.ts';
import { serverError } from '../sql/failure.ts';
import type { MemberSession } from '../sql/member.ts';

export async function withPrimaryDetails(
  answer: MemberAnswer,
  session: MemberSession,
  { withPoolerSetup, expectedDatabases = [] }: ReportOptions,
): Promise<MemberAnswer> {
  if (answer.role !== 'PRIMARY' || !session.dialect.users) return answer;
  try {
    return {
      ...answer,
      ...(withPoolerSetup && { poolerSetup: await readSetup(session.server) }),
      ...(expectedDatabases.length > 0 && {
        missingDatabases: await missingDatabases(session, expectedDatabases),
      }),
    };
  } catch (error) {
    // The server refuses these queries during an election, and the rest of the report is still needed.
    if (serverError(error) === undefined) throw error;
    return answer;
  }
}
