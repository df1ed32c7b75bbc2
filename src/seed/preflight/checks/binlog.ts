/** Checks that the source's binary log has every change, in row format and with GTIDs. */
import { type Check, checkIfReadable, obstacle, warning } from './finding.ts';

export const checkBinlog: Check = ({ source: { variables } }) => {
  const format = variables.get('binlog_format') ?? 'ROW';
  return [
    variables.get('log_bin') !== 'ON' && 'It has no binary log: turn on log_bin',
    variables.get('gtid_mode') !== 'ON' &&
      'It has no GTIDs: set enforce_gtid_consistency = ON, then gtid_mode to OFF_PERMISSIVE, ON_PERMISSIVE and ON, in this order',
    format !== 'ROW' && `Its binlog_format is ${format}: set it to ROW, and reconnect its clients`,
  ].flatMap((text) => (text ? obstacle(text) : []));
};

export const checkReplica: Check = ({ source: { variables, isReplica } }) =>
  (variables.get('log_replica_updates') ?? variables.get('log_slave_updates')) === 'ON'
    ? []
    : checkIfReadable('its replication channels', isReplica, warning, (isOne) =>
        isOne
          ? [obstacle('It is a replica that does not log what it applies: turn on log_replica_updates')]
          : [],
      );

export const checkLogFilters: Check = ({ source }) =>
  checkIfReadable('the filters of its binary log', source.filtersLog, warning, (filters) =>
    filters
      ? [obstacle('Its binary log leaves out databases: remove binlog_do_db and binlog_ignore_db')]
      : [],
  );
