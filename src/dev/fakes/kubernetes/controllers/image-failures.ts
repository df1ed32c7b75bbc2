/**
 * Simulates images that are invalid, cannot be pulled or crash. The messages were observed on a real kubelet.
 */

/**
 * Matches the image names and tags that fail to pull, so that a user can cause that failure from a manifest.
 */
const UNPULLABLE = /(^|[/:])(bad|missing)/;

/** True if the image's name or tag begins with `crash`. A sidecar with such an image exits at every start. */
export const isCrashingImage = (image: string): boolean => /(^|[/:])crash/.test(image);

const PART = '[a-z0-9]+(?:(?:\\.|__?|-+)[a-z0-9]+)*';
/** Matches a valid image reference: `[host[:port]/]name[/name…][:tag][@digest]`. */
const REFERENCE = new RegExp(
  `^(?:[A-Za-z0-9.-]+(?::\\d+)?/)?${PART}(?:/${PART})*(?::\\w[\\w.-]{0,127})?(?:@[a-z0-9]+:[0-9a-f]{32,})?$`,
);

/**
 * Returns the waiting reason and message for an image that is invalid or cannot be pulled, or undefined for a
 * usable image.
 */
export function imagePullFailure(image: string): { reason: string; message: string } | undefined {
  if (!REFERENCE.test(image)) {
    const why = `couldn't parse image name "${image}": invalid reference format`;
    return { reason: 'InvalidImageName', message: `Failed to apply default image tag "${image}": ${why}` };
  }
  return UNPULLABLE.test(image)
    ? { reason: 'ImagePullBackOff', message: `Back-off pulling image "${image}"` }
    : undefined;
}
