/**
 * The list of all preflight checks, in the order in which their findings are reported. The most important
 * warnings come first, because an Event has room for only a few.
 */

import { checkAccounts, checkLogins } from './account-logins.ts';
import { checkBinlog, checkLogFilters, checkReplica } from './binlog.ts';
import { checkRetention } from './binlog-retention.ts';
import type { Check, Finding } from './finding.ts';
import type { PreflightFacts } from './input-types.ts';
import { checkHeartbeats, checkProvider, checkProviderTables, checkReadOnly } from './managed-service.ts';
import { checkOmittedObjects } from './omitted-objects.ts';
import { checkPassword, checkPrivileges, checkRevokes } from './privileges.ts';
import {
  checkPartialRevokes,
  checkQueryResultSettings,
  checkReplayVariables,
  checkSystemTimeZone,
  checkTableNames,
} from './settings.ts';
import { checkEngines, checkHashing, checkKeys, checkViews } from './tables.ts';
import { checkClonePlugin, checkVersion } from './version.ts';

const CHECKS: readonly Check[] = [
  checkVersion,
  checkReadOnly,
  checkProvider,
  checkBinlog,
  checkReplica,
  checkLogFilters,
  checkRetention,
  checkRevokes,
  checkPrivileges,
  checkPassword,
  checkTableNames,
  checkPartialRevokes,
  checkReplayVariables,
  checkSystemTimeZone,
  checkQueryResultSettings,
  checkEngines,
  checkKeys,
  checkHashing,
  checkViews,
  checkAccounts,
  checkLogins,
  checkOmittedObjects,
  checkProviderTables,
  checkHeartbeats,
  checkClonePlugin,
];

export const findingsOf = (facts: PreflightFacts): readonly Finding[] =>
  CHECKS.flatMap((check) => check(facts));
