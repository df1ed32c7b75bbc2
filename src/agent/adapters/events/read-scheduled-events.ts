/** Reads this member's scheduled events, and provides access to those of the primary. */

import { EVENT_FINGERPRINT, EVENT_SESSION } from '../../../mysql/enabled-events-table-sql.ts';
import type { EventsPort } from '../../tasks/events/scheduled-events-interface.ts';
import { localLogin } from '../local-login.ts';
import { peerLogin, readPeers } from '../peer-login.ts';
import type { PodContext } from '../shared-dependencies.ts';
import { fingerprintsIn, IS_ENABLED, primaryEvents } from './alter-scheduled-events-on-primary.ts';

const SUMMARY =
  `SELECT COUNT(*) AS count, SUM(CRC32(CONCAT(${EVENT_FINGERPRINT}, STATUS, ${IS_ENABLED}))) AS sum, @@global.read_only AS readOnly` +
  ' FROM information_schema.EVENTS';

export const eventsPort = ({ server, socket, folders }: PodContext): EventsPort => ({
  isSupported: () => server.dialect.hasBackupLock,
  async summary() {
    const [{ count, sum, readOnly } = {}] = await server.rows(SUMMARY);
    return { count: Number(count), checksum: `${count} ${sum}`, isReadOnly: readOnly !== '0' };
  },
  hasEnabled: async () =>
    (await server.value("SELECT COUNT(*) FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'")) !== '0',
  enabled: (signal) =>
    server.inSession(signal, async (sql) =>
      fingerprintsIn(
        await sql.rows(
          `${EVENT_SESSION}; SELECT ${EVENT_FINGERPRINT} AS fingerprint FROM information_schema.EVENTS WHERE ${IS_ENABLED}`,
        ),
      ),
    ),
  own: (signal) => primaryEvents(localLogin(socket), server.dialect, signal),
  async primary(signal) {
    const primary = (await server.inSession(signal, readPeers)).find(({ isPrimary }) => isPrimary);
    return primary && primaryEvents(peerLogin(folders, primary), server.dialect, signal);
  },
});
