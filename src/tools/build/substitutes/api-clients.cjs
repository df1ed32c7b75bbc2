'use strict';
/**
 * Replaces the generated API clients of @kubernetes/client-node and undici, their transport: a megabyte that each cold start would load.
 * KubeConfig needs them only for makeApiClient(), and our requests go through node:https.
 */
module.exports = {};
