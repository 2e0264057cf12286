import { useState } from 'react';
import { Dialog } from '../common/Dialog';
import { useT } from '../i18n/I18n';
import { SearchList } from './SearchList';

export function Palette({ onClose }: { onClose: () => void }) {
  const t = useT();
  const [text, setText] = useState('');
  return (
    <Dialog onClose={onClose} size="lg" title={t('search.title')}>
      <SearchList text={text} onText={setText} onDone={onClose} />
    </Dialog>
  );
}
