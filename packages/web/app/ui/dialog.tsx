import { ChevronRight } from "lucide-react";
import type { ReactNode } from "react";
import {
  Dialog as AriaDialog,
  Disclosure as AriaDisclosure,
  Tabs as AriaTabs,
  Button,
  DisclosurePanel,
  Heading,
  Modal,
  ModalOverlay,
  Tab,
  TabList,
  TabPanel,
} from "react-aria-components";
import { Button as AppButton } from "./button.tsx";
import styles from "./dialog.module.css";

/** A modal dialog. Escape closes it. */
export function Dialog({
  title,
  isOpen,
  onClose,
  children,
}: {
  readonly title: string;
  readonly isOpen: boolean;
  readonly onClose: () => void;
  readonly children: ReactNode;
}): ReactNode {
  return (
    <ModalOverlay
      className={styles.overlay ?? ""}
      isOpen={isOpen}
      onOpenChange={(open) => {
        if (!open) onClose();
      }}
      isDismissable
    >
      <Modal className={styles.modal ?? ""}>
        <AriaDialog className={styles.dialog ?? ""}>
          <div className="row-apart">
            <Heading slot="title" level={2}>
              {title}
            </Heading>
            <AppButton kind="quiet" isSmall onPress={onClose}>
              Close
            </AppButton>
          </div>
          {children}
        </AriaDialog>
      </Modal>
    </ModalOverlay>
  );
}

/** Tabbed views of the same content. It opens on the first. */
export function Tabs({
  label,
  tabs,
}: {
  readonly label: string;
  readonly tabs: readonly { readonly id: string; readonly title: ReactNode; readonly content: ReactNode }[];
}): ReactNode {
  return (
    <AriaTabs className={styles.tabs ?? ""}>
      <TabList className={styles.tabList ?? ""} aria-label={label}>
        {tabs.map(({ id, title }) => (
          <Tab key={id} id={id} className={styles.tab ?? ""}>
            {title}
          </Tab>
        ))}
      </TabList>
      {tabs.map(({ id, content }) => (
        <TabPanel key={id} id={id} className={styles.panel ?? ""}>
          {content}
        </TabPanel>
      ))}
    </AriaTabs>
  );
}

/** A collapsible section. */
export function Disclosure({
  title,
  children,
  isOpenAtFirst = false,
  isOpen,
  onToggle,
  onOpen,
}: {
  readonly title: string;
  readonly children: ReactNode;
  readonly isOpenAtFirst?: boolean;
  /** Lets the parent decide, together with `onToggle`. */
  readonly isOpen?: boolean;
  readonly onToggle?: (isOpen: boolean) => void;
  readonly onOpen?: () => void;
}): ReactNode {
  return (
    <AriaDisclosure
      className={styles.disclosure ?? ""}
      defaultExpanded={isOpenAtFirst}
      {...(isOpen !== undefined && { isExpanded: isOpen })}
      onExpandedChange={(isExpanded) => {
        onToggle?.(isExpanded);
        if (isExpanded) onOpen?.();
      }}
    >
      <Button slot="trigger" className={styles.trigger ?? ""}>
        <ChevronRight size={16} aria-hidden />
        {title}
      </Button>
      <DisclosurePanel>
        <div className={styles.disclosed}>{children}</div>
      </DisclosurePanel>
    </AriaDisclosure>
  );
}
