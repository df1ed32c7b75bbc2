/** Reads the settings of the HTTP proxy between this process and a store. */
import { StoreError } from './store.ts';

type Environment = Readonly<Record<string, string | undefined>>;
export type ProxyEnv = Readonly<Partial<Record<'HTTP_PROXY' | 'HTTPS_PROXY' | 'NO_PROXY', string>>>;

/**
 * Returns the normalized proxy variables. As in curl, the lower-case variable wins and the scheme defaults to
 * http. Throws StoreError for an invalid address.
 */
export function proxyFrom(env: Environment): ProxyEnv {
  const read = (name: string): string => (env[name.toLowerCase()] || env[name] || '').trim();
  const address = (name: string): ProxyEnv => {
    const text = read(name);
    if (!text) return {};
    const url = URL.parse(text.includes('://') ? text : `http://${text}`);
    if (url && ['http:', 'https:'].includes(url.protocol)) return { [name]: url.href };
    // The message omits the value, which may contain a password.
    throw new StoreError(
      'refused',
      `${name} must be an address like http://proxy.example:3128: correct the operator's proxy settings`,
    );
  };
  const exceptions = read('NO_PROXY');
  return { ...address('HTTP_PROXY'), ...address('HTTPS_PROXY'), ...(exceptions && { NO_PROXY: exceptions }) };
}
