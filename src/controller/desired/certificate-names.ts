/** Computes the DNS names and IP addresses of the certificate that the operator issues. */
import type { X509Certificate } from 'node:crypto';
import type { Mysql } from '../../api/mysql.ts';
import {
  nodesServiceName,
  poolerName,
  primaryServiceName,
  readServiceName,
} from '../../api/object-names-labels-and-ports.ts';
import type { IssueRequest } from './validate-tls-key-pair.ts';

type Names = Required<Pick<IssueRequest, 'hosts' | 'addresses'>>;

const DEFAULT_DOMAIN = 'cluster.local';

/**
 * Returns all DNS names and IP addresses by which clients can reach the members, whatever their DNS search
 * path.
 */
export function certificateNamesOf(mysql: Mysql, domain: string = DEFAULT_DOMAIN): Names {
  const { dnsNames = [], ipAddresses = [] } = mysql.spec.certificate ?? {};
  const hosts = [
    ...defaultHosts(mysql),
    ...inZone(mysql, `.svc.${domain}`),
    ...poolerHosts(mysql, domain),
    ...dnsNames.map((name) => name.toLowerCase()),
  ];
  return {
    hosts: [...new Set(hosts)],
    addresses: [...new Set(ipAddresses.flatMap((one) => ipAddress(one) ?? []))],
  };
}

/**
 * True if the certificate has the wanted names and addresses. The default names are not checked, because
 * every release has issued them. A certificate with more entries than wanted has one that was removed from
 * the spec.
 */
export function hasNames(
  certificate: X509Certificate | undefined,
  mysql: Mysql,
  { hosts, addresses }: Names,
): boolean {
  const listed = certificate?.subjectAltName?.split(', ') ?? [];
  const usual = defaultHosts(mysql);
  return (
    listed.length <= hosts.length + addresses.length &&
    hosts.every((host) => usual.includes(host) || listed.includes(`DNS:${host}`)) &&
    addresses.every((address) => certificate?.checkIP(address))
  );
}

const OCTET = '(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)';
const IPV4 = new RegExp(`^(${OCTET}[.]){3}${OCTET}$`);

/** Returns an IP address in its canonical form, or undefined if the text is not an address. */
export function ipAddress(text: string): string | undefined {
  if (IPV4.test(text)) return text;
  return /^[0-9a-f:.]+$/i.test(text) ? URL.parse(`http://[${text}]`)?.hostname.slice(1, -1) : undefined;
}

const defaultHosts = (mysql: Mysql): readonly string[] => [
  ...servicesOf(mysql),
  ...['', '.svc', `.svc.${DEFAULT_DOMAIN}`].flatMap((zone) => inZone(mysql, zone)),
  'localhost',
];

function poolerHosts({ metadata: { name, namespace }, spec }: Mysql, domain: string): readonly string[] {
  const zones = ['', '.svc', `.svc.${DEFAULT_DOMAIN}`, `.svc.${domain}`];
  return spec.pooler
    ? [poolerName(name), ...zones.map((zone) => `${poolerName(name)}.${namespace}${zone}`)]
    : [];
}

const servicesOf = ({ metadata: { name } }: Mysql): readonly string[] => [
  primaryServiceName(name),
  readServiceName(name),
];

const inZone = (mysql: Mysql, zone: string): readonly string[] =>
  [...servicesOf(mysql), `*.${nodesServiceName(mysql.metadata.name)}`].map(
    (service) => `${service}.${mysql.metadata.namespace}${zone}`,
  );
