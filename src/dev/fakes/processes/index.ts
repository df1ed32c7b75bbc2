/** Runs the embedded cluster's pods as local processes, with real MySQL servers. */

export { freePorts, LOOPBACK_HOST } from './allocate-tcp-ports.ts';
export { Container } from './container-process-group.ts';
export { LocalProcessRuntime } from './local-process-runtime.ts';
export { membersHere } from './members.ts';
export { type Installation, installationIn, SMALL_BUFFERS } from './mysql-installation.ts';
export { podsFolder } from './pods-folder.ts';
export { forward, portsOf, type ServicePort } from './service-proxy.ts';
