import { useEffect, useEffectEvent } from 'react';
import { useT } from '../i18n/I18n';

const layers: symbol[] = [];

/**
 * Properties of a dialog or drawer that is open while it is mounted: Escape closes only the topmost, and the focus goes back to what opened it.
 * The library closes all at once, and returns the focus only from those that stay mounted.
 */
export function useLayer(onClose: () => void) {
  const t = useT();
  const close = useEffectEvent(onClose);
  useEffect(() => {
    const [layer, opener] = [Symbol(), document.activeElement];
    const onKey = (event: KeyboardEvent) => {
      if (event.key !== 'Escape' || event.isComposing || layers.at(-1) !== layer) return;
      event.stopImmediatePropagation();
      close();
    };
    layers.push(layer);
    window.addEventListener('keydown', onKey, true);
    return () => {
      layers.splice(layers.indexOf(layer), 1);
      window.removeEventListener('keydown', onKey, true);
      if (opener instanceof HTMLElement) (opener.isConnected ? opener : document.getElementById('content'))?.focus({ preventScroll: true });
    };
  }, []);
  return { opened: true, onClose, closeOnEscape: false, returnFocus: false, closeButtonProps: { 'aria-label': t('close') } };
}
