import { Stack, Text } from '@mantine/core';
import { keyText, sameKey } from '../../api/key';
import type { ClusterDetail, Finding } from '../../api/types';
import { answerText, outlookText } from '../../clusters/outlook';
import { Dialog } from '../../common/Dialog';
import { Name } from '../../common/Name';
import { useI18n } from '../../i18n/I18n';
import { CauseAlert } from '../../problems/CauseAlert';
import { causesOf } from '../../problems/causes';
import { Verdict } from '../Verdict';
import { nextText, situationOf } from './situation';

/** Every reason for the verdict and every finding, with nothing cut off. */
export function DetailsDialog({ detail, onClose }: { detail: ClusterDetail; onClose: () => void }) {
  const i18n = useI18n();
  const { cluster } = detail;
  const next = nextText(detail, situationOf(detail), i18n);
  const sentences = new Set([next, outlookText(cluster, i18n)]);

  function answerTo(finding: Finding): string | undefined {
    const answer = cluster.answers.find(({ code, instance }) => code === finding.code && sameKey(instance, finding.instance));
    const text = answer && answerText(answer, i18n);
    return text === next ? undefined : text;
  }

  return (
    <Dialog size="xl" title={i18n.t('headline.title')} onClose={onClose}>
      <Stack gap="sm">
        <Verdict health={cluster.health} />
        {[...sentences].map((text) => <Text key={text}><Name text={text} /></Text>)}
        {causesOf(cluster.findings).map((cause) => <CauseAlert key={keyText(cause.finding.instance) + cause.finding.code} cause={cause} answer={answerTo(cause.finding)} />)}
      </Stack>
    </Dialog>
  );
}
