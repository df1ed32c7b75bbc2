/** Reads the checksum of the accounts that the operator has set up. */
import { readAccountsStamp, readManagedChecksum } from '../../../mysql/accounts/accounts-checksum.ts';
import type { AccountDriftPort } from '../../tasks/accounts/notify-on-drift.ts';
import type { PodContext } from '../shared-dependencies.ts';

export const accountDriftPort = ({ server }: PodContext): AccountDriftPort => ({
  accountsStamp: async () => (server.dialect.users ? readAccountsStamp(server) : ''),
  accountsChecksum: async () => (server.dialect.users ? readManagedChecksum(server) : ''),
});
