/**
 * Re-exports the parts of the AWS SDK that we use. This module is imported on demand, and becomes one bundle
 * that the archiver and the Jobs share.
 */
export {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
export { fromWebToken } from '@aws-sdk/credential-provider-web-identity';
