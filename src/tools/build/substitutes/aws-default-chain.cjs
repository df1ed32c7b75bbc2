/**
 * Replaces the AWS SDK's default credential chain (profiles, SSO and instance metadata). The operator never
 * uses it, because it passes credentials to every client.
 */

'use strict';
exports.defaultProvider = () => async () => {
  throw new Error('the default credential chain of the AWS SDK is not bundled');
};
