import { useI18n } from '../i18n/I18n';
import { Name } from './Name';

/** A text of the service, in the reader's language. */
export const Said = ({ text }: { text: string }) => <Name text={useI18n().say(text)} />;
