/**
 * Runs `npm ci` before `npm start` and `npm test`, unless the installed packages match package-lock.json.
 * This file is JavaScript with JSDoc types, and avoids `?.` and `??`, so that even Node 12 gets as far as the
 * message about its age.
 */

// @ts-check
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, readFileSync, unlinkSync, writeFileSync } from 'node:fs';

/**
 * @typedef {object} Package An entry of a lockfile.
 * @property {string} [version]
 * @property {string} [integrity]
 * @property {string[]} [os]
 * @property {string[]} [cpu]
 * @property {string[]} [libc]
 * @property {Record<string, string>} [dependencies]
 * @property {Record<string, string>} [devDependencies]
 * @property {Record<string, string>} [optionalDependencies]
 * @property {Record<string, string>} [peerDependencies]
 * @property {Record<string, { optional?: boolean }>} [peerDependenciesMeta]
 * @typedef {Record<string, Package>} Packages The entries of a lockfile by folder. The project's is ''.
 */

/** npm's record of the installed packages. npm writes it last, so an interrupted install leaves none. */
const INSTALLED = 'node_modules/.package-lock.json';
/** The file with the ID of the process that is installing. */
const INSTALLER = '.cache/install.pid';
const WAIT_MINUTES = 10;

/** @type {(message: string) => never} */
const fail = (message) => {
  console.error(message);
  process.exit(1);
};

/** @type {(path: string) => boolean} */
const isLink = (path) => existsSync(path) && lstatSync(path).isSymbolicLink();

/** @type {(folder: string) => string} */
const nameOf = (folder) => folder.replace(/^.*node_modules\//, '');

/** @type {(lockfile: string) => Packages | undefined} */
function packagesIn(lockfile) {
  try {
    return JSON.parse(readFileSync(lockfile, 'utf8')).packages;
  } catch {
    return undefined;
  }
}

/** @type {(entry: Package) => boolean} */
function isForThisMachine({ os, cpu, libc }) {
  /** @type {(list: string[] | undefined, value: string) => boolean} */
  const allows = (list = [], value) =>
    !list.includes(`!${value}`) && (list.includes(value) || list.every((one) => one.startsWith('!')));
  if (!allows(os, process.platform) || !allows(cpu, process.arch)) return false;
  if (!libc) return true;
  // Without this setting, the report looks up the host name of each open socket.
  Object.assign(process.report, { excludeNetwork: true });
  const { header } = /** @type {{ header: object }} */ (process.report.getReport());
  return allows(libc, 'glibcVersionRuntime' in header ? 'glibc' : 'musl');
}

/**
 * Returns the folders in which Node finds the dependencies of the package in a folder.
 * @type {(folder: string, locked: Packages) => string[]}
 */
function dependenciesOf(folder, locked) {
  const entry = locked[folder] || {};
  const { peerDependencies = {}, peerDependenciesMeta = {} } = entry;
  const peers = Object.keys(peerDependencies).filter((name) => !{ ...peerDependenciesMeta[name] }.optional);
  const names = Object.keys({
    ...entry.dependencies,
    ...entry.devDependencies,
    ...entry.optionalDependencies,
  });
  const parents = folder.split('/').map((_, index, parts) => parts.slice(0, parts.length - index).join('/'));
  return [...names, ...peers].flatMap((name) => {
    const candidates = [...parents.map((parent) => `${parent}/node_modules/${name}`), `node_modules/${name}`];
    return candidates.find((candidate) => candidate in locked) || [];
  });
}

/** @type {(folder: string, wanted: Package, found: Package | undefined) => string | undefined} */
function differenceOf(folder, wanted, found) {
  if (!found || !existsSync(`${folder}/package.json`)) return 'is missing';
  const isSame = found.version === wanted.version && found.integrity === wanted.integrity;
  return isSame ? undefined : 'differs from package-lock.json';
}

/**
 * Returns why an install is needed, or undefined if it is not. It compares content and not times, so that a
 * copy of node_modules is current. It follows the dependencies from the project, and so ignores additional
 * packages, and those that npm removes when `npm link` replaces their only user.
 * @type {(locked: Packages) => string | undefined}
 */
function reasonToInstall(locked) {
  const installed = packagesIn(INSTALLED);
  if (!installed)
    return existsSync('node_modules') ? 'the last install did not finish' : 'none are installed';
  const folders = new Set(dependenciesOf('', locked));
  for (const folder of folders) {
    const wanted = locked[folder] || {};
    if (isLink(folder) || !isForThisMachine(wanted)) continue;
    const difference = differenceOf(folder, wanted, installed[folder]);
    if (difference) return `${nameOf(folder)} ${difference}`;
    for (const dependency of dependenciesOf(folder, locked)) folders.add(dependency);
  }
  return undefined;
}

/** Exits if this Node is older than the major version in `engines` of package.json, such as `>=26`. */
function requireSupportedNode() {
  const major = Number(JSON.parse(readFileSync('package.json', 'utf8')).engines.node.replace('>=', ''));
  const { node } = process.versions;
  if (Number.parseInt(node, 10) < major)
    fail(`This project needs Node ${major} or later, not ${node}. Get it from https://nodejs.org.`);
}

function isAnotherInstallRunning() {
  try {
    const id = Number(readFileSync(INSTALLER, 'utf8'));
    return id > 0 && id !== process.pid && process.kill(id, 0);
  } catch {
    return false;
  }
}

/** @type {(flag: string) => boolean} */
function claimInstall(flag) {
  try {
    writeFileSync(INSTALLER, `${process.pid}`, { flag });
    return true;
  } catch (error) {
    if (existsSync(INSTALLER) && flag === 'wx') return false;
    throw error;
  }
}

/** Waits until no other process installs here, because each `npm ci` would delete the other's files. */
async function takeTurn() {
  mkdirSync('.cache', { recursive: true });
  for (let seconds = 0; !claimInstall('wx'); seconds++) {
    if (!isAnotherInstallRunning() && claimInstall('w')) break;
    if (seconds === 0) console.error('Waiting for another command that is installing the packages.');
    if (seconds === WAIT_MINUTES * 60)
      fail(`The other install has not ended. If none is running, delete ${INSTALLER} and try again.`);
    await new Promise((resolve) => setTimeout(resolve, 1_000));
  }
  process.once('exit', () => existsSync(INSTALLER) && unlinkSync(INSTALLER));
}

/** @type {(reason: string) => void} */
function install(reason) {
  console.error(`Installing the packages with npm ci, because ${reason}.`);
  const links = Object.keys(packagesIn(INSTALLED) || {})
    .filter(isLink)
    .map(nameOf);
  if (links.length > 0)
    console.error(`This removes your links. To restore them: npm link ${links.join(' ')}`);
  // These options override NODE_ENV=production, `--silent` and npm settings that would leave packages out.
  const options = '--include=dev --include=optional --include=peer --no-legacy-peer-deps --loglevel=error';
  // Standard output belongs to the command that follows, whose reader may expect JSON.
  const { status } = spawnSync(`npm ci ${options}`, { shell: true, stdio: ['ignore', 2, 2] });
  if (status === 0) return;
  fail('The packages could not be installed. Correct what npm reports above, and run the command again.');
}

/** Installs the packages if needed. npm runs a script in the folder of package.json. */
async function main() {
  requireSupportedNode();
  const locked =
    packagesIn('package-lock.json') ||
    fail(
      'package-lock.json is missing or invalid. Resolve its conflicts, or run: git restore package-lock.json',
    );
  const first = reasonToInstall(locked);
  if (!first) return;
  if (isLink('node_modules'))
    fail(
      `The packages need an install, because ${first}. But node_modules is a link, and npm ci would empty its target. Remove the link, or update the target.`,
    );
  await takeTurn();
  // Another command may have installed the packages in the meantime.
  const reason = reasonToInstall(locked);
  if (reason) install(reason);
}

main().catch((error) => fail(`The packages could not be installed: ${error.message}`));
