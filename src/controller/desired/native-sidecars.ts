/**
 * A mesh's proxy that is injected as an ordinary container starts after the init containers and never ends in a Job. In other pods it ends seconds
 * after SIGTERM, in the middle of a handover or a drain. Without any proxy, strict mTLS would keep a Job from the members. These annotations do not
 * ask for injection.
 */
export const NATIVE_SIDECARS: Readonly<Record<string, string>> = {
  'sidecar.istio.io/nativeSidecar': 'true',
  'config.alpha.linkerd.io/proxy-enable-native-sidecar': 'true',
  'config.beta.linkerd.io/proxy-enable-native-sidecar': 'true',
};
