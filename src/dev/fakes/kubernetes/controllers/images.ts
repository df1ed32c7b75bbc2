/** Images that a container cannot get. The messages are those of a real kubelet (measured). */

/** Images with such a name or tag do not exist, so that everybody can try what happens then. */
const UNPULLABLE = /(^|[/:])(bad|missing)/;

/** A sidecar from such an image ends each time it is started. */
export const crashes = (image: string): boolean => /(^|[/:])crash/.test(image);

const PART = '[a-z0-9]+(?:(?:\\.|__?|-+)[a-z0-9]+)*';
/** `[host[:port]/]name[/name…][:tag][@digest]` */
const REFERENCE = new RegExp(
  `^(?:[A-Za-z0-9.-]+(?::\\d+)?/)?${PART}(?:/${PART})*(?::\\w[\\w.-]{0,127})?(?:@[a-z0-9]+:[0-9a-f]{32,})?$`,
);

/** Undefined: the image runs. */
export function imageTrouble(image: string): { reason: string; message: string } | undefined {
  if (!REFERENCE.test(image)) {
    const why = `couldn't parse image name "${image}": invalid reference format`;
    return { reason: 'InvalidImageName', message: `Failed to apply default image tag "${image}": ${why}` };
  }
  return UNPULLABLE.test(image)
    ? { reason: 'ImagePullBackOff', message: `Back-off pulling image "${image}"` }
    : undefined;
}
