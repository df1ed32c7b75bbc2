/** A fake S3 server for tests and `npm start`, which stores objects in memory or in a folder. */
export type { Fault, Injection } from './fault-injection.ts';
export { type BlobStorage, inFolder, inMemory, type Memory } from './memory-and-file-storage.ts';
export { type FakeStore, type StoreOptions, serveStore } from './s3-server.ts';
