/** Reads the mounted TLS certificate and makes the server load it. */
import { PAIR_KEY } from '../../api/secret-keys-and-values.ts';
import { serverError } from '../../mysql/sql/classify-errors.ts';
import { messageOf } from '../../util/error-message.ts';
import type { TlsPort } from '../tasks/reload-tls-certificate.ts';
import { readText } from './pod-local-file-io.ts';
import { digestOf } from './secret-digest.ts';
import type { PodContext } from './shared-dependencies.ts';

/** ER_DA_SSL_LIBRARY_ERROR, with which the server refuses a certificate or its key. */
const PAIR_REFUSED = 3888;

export const tlsPort = ({ server, folders }: PodContext): TlsPort => ({
  mountedPair() {
    const texts = Object.values(PAIR_KEY).map((key) => readText(folders.tls, key));
    return texts.some((text) => text !== undefined) ? digestOf(texts) : undefined;
  },
  async reload(signal) {
    const statements = server.dialect.showPair?.(folders.tls);
    try {
      if (statements) await server.inSession(signal, (sql) => sql.results(statements));
      return undefined;
    } catch (error) {
      if (serverError(error) !== PAIR_REFUSED) throw error;
      return `ERROR ${PAIR_REFUSED}: ${messageOf(error)}`;
    }
  },
});
