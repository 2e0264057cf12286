import { useNow } from '../../common/useNow';
import { useT } from '../../i18n/I18n';

/** Counts down to a moment of the browser's clock. The service then still checks that a failover is safe. */
export function FailoverCountdown({ at }: { at: number }) {
  const t = useT();
  const now = useNow(250);
  const seconds = Math.max(0, Math.ceil((at - now.getTime()) / 1000));
  return <span role="timer"><strong className="tabular">{t('countdown.left', { n: seconds })}</strong> {t('countdown.unless')}</span>;
}
