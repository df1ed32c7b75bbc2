/** Runs the embedded cluster's pods as local processes, with real MySQL servers. */
export { Container } from './container.ts';
export { membersHere } from './members.ts';
export { type Installation, installationIn } from './mysql-installation.ts';
export { podsFolder } from './pods-folder.ts';
export { freePorts, LOOPBACK_HOST } from './ports.ts';
export { Processes } from './runtime.ts';
export { forward, portsOf, type ServicePort } from './service-proxy.ts';
