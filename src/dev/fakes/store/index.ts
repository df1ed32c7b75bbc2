/** A fake S3 server for tests and `npm start`, which stores objects in memory or in a folder. */
export type { Fault, Injection } from './faults.ts';
export { type FakeStore, type StoreOptions, serveStore } from './server.ts';
export { type BlobStorage, inFolder, inMemory, type Memory } from './storage.ts';
