/**
 * Re-exports the parts of the Azure SDK that we use. This module is imported on demand, and becomes one
 * bundle that the archiver and the Jobs share.
 */
export { ContainerClient, StorageSharedKeyCredential } from '@azure/storage-blob';
