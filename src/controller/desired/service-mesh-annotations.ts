/** Configures how a service mesh injects its proxy into the pods of a Mysql. */

/**
 * Annotations that make a service mesh run its proxy as a native sidecar. They do not request injection. As
 * an ordinary container, the proxy starts after the init containers and never exits in a Job. In other pods
 * it exits seconds after SIGTERM, in the middle of a handover or a drain. Disabling the proxy is no
 * alternative, because strict mTLS would then keep a Job from reaching the members.
 */
export const NATIVE_SIDECARS: Readonly<Record<string, string>> = {
  'sidecar.istio.io/nativeSidecar': 'true',
  'config.alpha.linkerd.io/proxy-enable-native-sidecar': 'true',
  'config.beta.linkerd.io/proxy-enable-native-sidecar': 'true',
};
