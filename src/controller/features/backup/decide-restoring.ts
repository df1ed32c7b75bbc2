/**
 * The rule for the state Restoring, in which the initial data comes from a backup or another server. The
 * volume of member 0 is created and filled before the StatefulSet exists, so no member can write to it. The
 * group then starts as it does after an outage, and the other members clone member 0.
 */

import { ANNOTATION, claimName, restoreName } from '../../../api/object-names-labels-and-ports.ts';
import type { Action } from '../../actions/action.ts';
import type { Conclusion, Rule } from '../../decide/rule-types.ts';
import { sentence } from '../../facts/format-sentence.ts';
import { roundPercentDown } from '../../facts/join-progress.ts';
import { restoreAdvice } from '../components/decide-restore-advice.ts';
import { restoredClaim, restoredFrom, restoreJob } from './desired-restore.ts';

export const restoring: Rule = (facts) => {
  const { restore, observed } = facts;
  const { mysql, jobs } = observed;
  const { follow, restore: request = {} } = mysql.spec;
  if (!restore) return undefined;
  const claim = claimName(facts.name, 0);
  switch (restore.is) {
    case 'blocked':
      return restore.leaving
        ? inProgress(`Waiting for the deletion of ${restore.claims.join(', ')}.`)
        : stuck(
            `${restore.claims.join(', ')} may hold data of an earlier Mysql of this name or of another restore, and a restore never replaces any. ` +
              `Use another name, or remove spec.${follow ? 'follow' : 'restore'} to start with what they hold. ` +
              'Or delete these volume claims, which loses all that they hold and is noticed within five minutes.',
          );
    case 'unclaimed':
      return inProgress(`Creating the volume ${claim}.`, [
        { do: 'create', kind: 'PersistentVolumeClaim', object: restoredClaim(mysql) },
      ]);
    case 'unstarted':
      return jobs.image
        ? inProgress('Starting the restore.', [
            {
              do: 'create',
              kind: 'Job',
              object: restoreJob(mysql, request, jobs.image, observed.podDefaults),
            },
          ])
        : stuck(
            'The operator does not know its own image, which the restore runs: set OPERATOR_IMAGE on it.',
          );
    case 'outdated':
      return inProgress('The spec or the operator has changed: restarting the restore.', [
        { do: 'delete', target: restore.job },
      ]);
    case 'running': {
      const from = (follow ?? request.server)?.host ?? 'the backup';
      const done = restore.percent === undefined ? '' : `: ${roundPercentDown(restore.percent)} % downloaded`;
      const log = `kubectl logs job/${restoreName(facts.name)} --all-containers`;
      const more = done ? '' : ` For the progress, see ${log}.`;
      if (restore.trouble)
        return inProgress(
          `Copying the data from ${from} has not succeeded yet: ${sentence(restore.trouble)}`,
        );
      return inProgress(
        restore.isCopied
          ? `The data are copied. Replaying the binary log and verifying the result.${more}`
          : `Copying the data from ${from}${done}.${more}`,
      );
    }
    case 'pending':
      // The state is transitional, because Kubernetes keeps retrying and a node or quota may become available
      // without intervention.
      return inProgress(restore.why);
    case 'failed':
      return stuck(
        `${sentence(restore.why)}${restoreAdvice(restore.why)} The restore is retried after an hour, or at once when you change the spec or delete the Job ${restoreName(facts.name)}.`,
      );
    case 'filled':
      return inProgress('The restore is complete.', [
        {
          do: 'annotate',
          target: restore.claim,
          annotations: { [ANNOTATION.restored]: restoredFrom(mysql), [ANNOTATION.restoring]: null },
        },
      ]);
  }
};

const inProgress = (message: string, actions: readonly Action[] = []): Conclusion => ({
  state: 'Restoring',
  message,
  transitional: true,
  actions,
});

const stuck = (message: string): Conclusion => ({ state: 'Restoring', message, transitional: false });
