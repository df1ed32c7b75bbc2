/** An S3 server for tests and for `npm start`, in memory or over a folder. */
export type { Fault, Injection } from './faults.ts';
export { type FakeStore, type StoreOptions, serveStore } from './server.ts';
export { type BlobStorage, inFolder, inMemory, type Memory } from './storage.ts';
