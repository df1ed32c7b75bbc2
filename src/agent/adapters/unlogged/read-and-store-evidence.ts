/** Reads the evidence of unlogged writes from the server, and stores it on the volume. */
import { statSync } from 'node:fs';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { agentEvidence } from '../../../mysql/agent-protocol/unlogged-writes-codecs.ts';
import {
  digestRowsReservedAt,
  reserveDigestRows,
} from '../../../mysql/report/reserve-sql-log-bin-digests.ts';
import { OWN_LOG_OFF, readEvidence } from '../../../mysql/report/unlogged-writes.ts';
import { type EvidencePort, FINAL_SCAN_TIMEOUT_MS } from '../../tasks/unlogged/collect-evidence.ts';
import { readText } from '../pod-local-file-io.ts';
import type { PodContext } from '../shared-dependencies.ts';
import type { StatementCount } from './count-suspect-statements.ts';
import { readMemoryTables } from './list-memory-tables.ts';

export function evidencePort({ server, folders, duration }: PodContext, count: StatementCount): EvidencePort {
  // The file is outside the data directory, because a clone replaces that directory.
  const file = join(folders.volume, '.unlogged-writes');
  return {
    finalScanTimeout: duration('FINAL_SCAN_SECONDS', FINAL_SCAN_TIMEOUT_MS / 1_000),
    statementCount: () => count.value,
    scan: (signal) =>
      server.inSession(signal, async (sql) => {
        const start = String(statSync(join(folders.run, 'mysqld.pid')).mtimeMs);
        const runQuery = (query: string) => sql.rows(query);
        let reading = await readEvidence(runQuery);
        if (await reserveDigestRows(runQuery, reading)) reading = await readEvidence(runQuery);
        return {
          ...reading.evidence,
          start,
          hasOwnSpelling: readText(folders.run, 'scripts/accounts.sh')?.includes(OWN_LOG_OFF) ?? false,
          isCounting: reading.isCounting,
          reservedAt: digestRowsReservedAt(reading),
        };
      }),
    memoryTables: (signal) => server.inSession(signal, readMemoryTables),
    async loadMarks() {
      try {
        // The file is written only when there is evidence of unlogged writes. So if it cannot be parsed, as
        // after a node crash, report that as evidence.
        return agentEvidence.read(await readFile(file, 'utf8'))?.marks ?? { uncounted: 'unreadable' };
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT') return {};
        throw error;
      }
    },
    async saveMarks(marks) {
      await writeFile(`${file}.new`, agentEvidence.write({ marks }), { flush: true });
      await rename(`${file}.new`, file);
    },
  };
}
