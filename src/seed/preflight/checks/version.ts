/** Checks whether the MySQL versions of source and follower allow replication and cloning. */
import { canCloneFrom, canReplicateFrom } from '../../../mysql/source/version-compatibility.ts';
import { type Check, checkIfReadable, obstacle, warning } from './finding.ts';
import { type PreflightFacts, valueIn } from './input-types.ts';
import { includes } from './parse-show-grants.ts';

export const checkVersion: Check = ({ source, own }) =>
  canReplicateFrom(source.version, own.version)
    ? []
    : [
        obstacle(
          `It runs MySQL ${source.version}, and this is ${own.version}: set spec.image to its series or the next one`,
        ),
      ];

const mayClone = ({ source, own }: PreflightFacts): boolean =>
  includes(source.grants.global, 'BACKUP_ADMIN') && canCloneFrom(source.version, own.version);

export const canClone = (facts: PreflightFacts): boolean =>
  mayClone(facts) && valueIn(facts.source.hasClonePlugin) === true;

export const checkClonePlugin: Check = (facts) =>
  mayClone(facts) ? checkIfReadable('its clone plugin', facts.source.hasClonePlugin, warning, () => []) : [];
