import { fieldsIn, isList } from '../../../system-under-test/contract/json.ts';
import type { Expected, Experiment } from './experiment.ts';

export const applicationExperiments: readonly Experiment[] = [
  {
    needs: ['idempotent-request', 'idempotent-effects'],
    shows: 'a request with a new idempotency key gets a reply and has one effect',
    async perform(trial) {
      const key = trial.key('request');
      const hasReply = ({ result }: Expected): boolean => fieldsIn(result).reply !== undefined;
      const hasOneEffect = ({ value }: Expected): boolean => isList(value) && value.length === 1;
      await trial.expect(['idempotent-effects', key], { value: [] }, 'this key was never sent, so it must be []');
      await trial.expect(
        ['idempotent-request', key, 5],
        hasReply,
        'no other request has this key, so it needs a reply',
      );
      await trial.expectElsewhere(['idempotent-effects', key], hasOneEffect, 'one request was acknowledged');
    },
  },
  {
    needs: ['job-submit', 'job-status'],
    shows: 'a job is accepted, and has no effect before it is submitted',
    async perform(trial) {
      const key = trial.key('job');
      const hasNoEffect = ({ value }: Expected): boolean => fieldsIn(value).effects === 0;
      await trial.expect(['job-status', key], hasNoEffect, 'this job was never submitted, so "effects" must be 0');
      await trial.expect(['job-submit', key], {}, 'a submission returns nothing');
      await trial.expect(['job-status', key], () => true, 'the job was accepted');
    },
  },
];
