import { BadgeCheck, Building2, FileCode, Landmark, MessageCircleQuestionMark, Server, UserCheck } from "lucide-react";
import type { ReactNode } from "react";
import styles from "./home.module.css";

/** The path of a job and of a question, through the same contract to something that others can check. */
export function HowItWorks(): ReactNode {
  return (
    <figure className={styles.picture} aria-label="How it works">
      <ol className={styles.lanes}>
        <Stop icon={<FileCode aria-hidden />}>You send a program</Stop>
        <Stop icon={[1, 2, 3].map((key) => <Server key={key} aria-hidden />)}>Each provider runs it alone</Stop>
        <Stop icon={<Landmark aria-hidden />}>The contract pays those that agree</Stop>
        <Stop icon={<BadgeCheck aria-hidden />}>You get the result and a certificate</Stop>
      </ol>
      <ol className={styles.lanes}>
        <Stop icon={<MessageCircleQuestionMark aria-hidden />}>You ask a question</Stop>
        <Stop icon={<UserCheck aria-hidden />}>The person consents</Stop>
        <Stop icon={<Building2 aria-hidden />}>Their bank or payroll proves the answer</Stop>
        <Stop icon={<BadgeCheck aria-hidden />}>You get yes or no, and a receipt</Stop>
      </ol>
    </figure>
  );
}

function Stop({ icon, children }: { readonly icon: ReactNode; readonly children: ReactNode }): ReactNode {
  return (
    <li>
      <span className={styles.stop}>{icon}</span>
      {children}
    </li>
  );
}
