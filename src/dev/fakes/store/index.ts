/** An S3 server for tests and for `npm start`, in memory or over a folder. */
export type { Fault, Order } from './faults.ts';
export { type FakeStore, type StoreOptions, serveStore } from './server.ts';
export { inFolder, inMemory, type Memory, type Shelf } from './shelf.ts';
