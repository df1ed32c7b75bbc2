/** MySQL 5.7.20 speaks only TLS 1.1, unlike 5.7.28 and later. The operator refuses that, so its test changes Node's TLS instead. */
import { constants } from 'node:crypto';
import tls from 'node:tls';

/** Until it is disposed of, this process and the Node processes that it starts speak TLS 1.1. */
export function legacyTls(): Disposable {
  const { createSecureContext } = tls;
  const { NODE_OPTIONS = '' } = process.env;
  tls.createSecureContext = (options) =>
    createSecureContext(
      // a context with a key is a server's, such as that of the embedded API
      options?.key
        ? options
        : {
            ...options,
            minVersion: 'TLSv1.1',
            maxVersion: 'TLSv1.1',
            ciphers: 'AES128-SHA:@SECLEVEL=0',
            secureOptions: constants.SSL_OP_LEGACY_SERVER_CONNECT,
          },
    );
  process.env.NODE_OPTIONS = `${NODE_OPTIONS} --import=${new URL('?preload', import.meta.url)}`;
  return {
    [Symbol.dispose]() {
      tls.createSecureContext = createSecureContext;
      process.env.NODE_OPTIONS = NODE_OPTIONS;
    },
  };
}

if (import.meta.url.endsWith('?preload')) legacyTls();
