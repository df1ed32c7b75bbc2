/** The words in which the status and the plugin report that the cluster has no default StorageClass. */

export const NO_DEFAULT_CLASS = 'the cluster has no default StorageClass';

/**
 * The remedy, without a full stop. Kubernetes gives a new default class to the unbound claims that have none,
 * and lets a user set the class of such a claim once. Neither way deletes anything.
 */
export const NO_DEFAULT_CLASS_REMEDY =
  'Run kubectl annotate --overwrite storageclass CLASS storageclass.kubernetes.io/is-default-class=true, or set the class on each waiting claim: see docs/user/storage.md#no-default-storageclass';
