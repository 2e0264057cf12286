import { Button, Popover, Stack } from '@mantine/core';
import { useMe } from '../api/queries';
import { Chevron } from '../common/Chevron';
import { useT } from '../i18n/I18n';
import { Choices } from './Choices';
import { WhoAmI } from './WhoAmI';

/** The user, the language and the color scheme behind one button, so that the header fits. */
export function Preferences() {
  const t = useT();
  const name = useMe().data?.name;
  return (
    <Popover position="bottom-end" shadow="md" width={240} trapFocus returnFocus>
      <Popover.Target>
        <Button className="full-header" variant="default" size="compact-md" fz="sm" maw={150} rightSection={<Chevron />}><bdi className="short">{name ?? t('nav.preferences')}</bdi></Button>
      </Popover.Target>
      <Popover.Dropdown>
        <Stack gap="sm"><Choices /><WhoAmI /></Stack>
      </Popover.Dropdown>
    </Popover>
  );
}
