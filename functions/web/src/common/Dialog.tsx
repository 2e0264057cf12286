import { Modal, type ModalProps } from '@mantine/core';
import { useLayer } from './useLayer';

export const Dialog = (props: Omit<ModalProps, 'opened'>) => <Modal {...props} {...useLayer(props.onClose)} />;
