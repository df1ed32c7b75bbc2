/**
 * Replaces the generated API clients of @kubernetes/client-node and their transport, undici, which would add
 * a megabyte to each cold start. KubeConfig needs them only for makeApiClient(), and our requests use
 * node:https.
 */

'use strict';
module.exports = {};
