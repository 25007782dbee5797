import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect } from "react";
import { useParams } from "wouter";
import { type HelpPageName, helpPages } from "../../lib/help-pages.ts";
import { routes } from "../../routes.ts";
import { ButtonLink, ErrorNote, Page, Wait } from "../../ui/index.ts";
import styles from "./help.module.css";

/** As the build makes it of a page. */
type Article = { readonly title: string; readonly html: string };

const articles: Readonly<Record<HelpPageName, () => Promise<Article>>> = {
  "first-job": () => import("../../../../../docs/start/first-job.md"),
  concepts: () => import("../../../../../docs/concepts/overview.md"),
  faq: () => import("../../../../../docs/concepts/faq.md"),
  glossary: () => import("../../../../../docs/concepts/glossary.md"),
  programs: () => import("../../../../../docs/use/programs.md"),
  certificates: () => import("../../../../../docs/use/certificates.md"),
  queries: () => import("../../../../../docs/use/queries.md"),
  domain: () => import("../../../../../docs/operate/data-provider.md"),
  provider: () => import("../../../../../docs/operate/provider.md"),
};

/** What people want to know before they begin, and what the words mean. */
export default function HelpPage(): ReactNode {
  const { page = "", heading } = useParams<{ page?: string; heading?: string }>();
  return Object.hasOwn(helpPages, page) ? (
    <ArticlePage key={page} name={page as HelpPageName} heading={heading} />
  ) : (
    <Contents />
  );
}

function Contents(): ReactNode {
  return (
    <Page title="Help" lead="These pages and the command line call a provider that computes jobs a “provider”.">
      <ul className={styles.contents}>
        {Object.entries(helpPages).map(([name, { title, note }]) => (
          <li key={name}>
            <a className={styles.entry} href={routes.help(name as HelpPageName)}>
              <strong>{title}</strong>
              <span className="soft">{note}</span>
            </a>
          </li>
        ))}
      </ul>
    </Page>
  );
}

function ArticlePage({
  name,
  heading,
}: {
  readonly name: HelpPageName;
  /** Where to begin reading. */
  readonly heading: string | undefined;
}): ReactNode {
  const { data, error, refetch } = useQuery({
    queryKey: ["help", name],
    queryFn: articles[name],
    staleTime: Number.POSITIVE_INFINITY,
  });
  useEffect(() => {
    if (data === undefined || heading === undefined) return;
    // Another address leads to the top of its page first.
    const frame = requestAnimationFrame(() => document.getElementById(heading)?.scrollIntoView());
    return () => cancelAnimationFrame(frame);
  }, [data, heading]);
  return (
    <Page
      title={data?.title ?? helpPages[name].title}
      actions={
        <ButtonLink isSmall kind="quiet" href={routes.help()}>
          All help
        </ButtonLink>
      }
    >
      {error !== null ? (
        <ErrorNote error={error} onRetry={() => void refetch()} />
      ) : data === undefined ? (
        <Wait>Loading the page</Wait>
      ) : (
        <>
          {document.documentElement.lang === "en" ? undefined : <p className="soft">This page is in English.</p>}
          {/* biome-ignore lint/security/noDangerouslySetInnerHtml: the build makes it from this repository's documentation */}
          <article lang="en" className={styles.article} dangerouslySetInnerHTML={{ __html: data.html }} />
        </>
      )}
    </Page>
  );
}
