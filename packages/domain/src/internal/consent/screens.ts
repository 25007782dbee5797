import { valuesOf } from "@quorate/proofs/internal";
import type { DomainConfig } from "../config.ts";
import { formatIntervals, formatName, formatStatement, formatValue } from "./format.ts";
import { type Content, type Html, html, renderPage } from "./layout.ts";
import type { Link } from "./links.ts";
import type { Logout } from "./login.ts";
import type { LoginProblem } from "./login-problems.ts";
import type { Obstacle, Review } from "./review.ts";
import type { CodeProblem } from "./sign-in.ts";
import type { Ending, Words } from "./words.ts";

/** What the consent page shows. */
export type Screen = { readonly signedInAs?: string } & (
  | {
      readonly kind: "start";
      readonly link: Link;
      readonly problem: LoginProblem | undefined;
      readonly hasChanged: boolean;
    }
  | { readonly kind: "code"; readonly link: Link; readonly problem?: CodeProblem }
  | { readonly kind: "review"; readonly link: Link; readonly review: Review; readonly hasChanged: boolean }
  | { readonly kind: "obstacle"; readonly link: Link; readonly obstacle: Obstacle }
  | { readonly kind: Ending; readonly link?: Link }
);

type Site = Pick<DomainConfig, "name" | "identifier" | "login" | "privacyUrl" | "contact"> & {
  readonly words: Words;
  /** Set while the person is signed in at the issuer. */
  readonly logout: Logout | undefined;
};
type ScreenOfKind<Kind> = Extract<Screen, { readonly kind: Kind }>;

/** Writes a screen as a whole page. */
export function renderScreen(screen: Screen, site: Site): string {
  const { name: provider, words } = site;
  const session = screen.signedInAs && html`<small>${words.labels.signedInAs} <bdi>${screen.signedInAs}</bdi></small>`;
  return renderPage({ provider, language: words.locale, session, links: showLinks(site) }, getContent(screen, site));
}

function showLinks({ privacyUrl, contact, words: { labels } }: Site): Html | undefined {
  if (privacyUrl === undefined && contact === undefined) return undefined;

  const showLink = (url: string | undefined, label: string) =>
    url && html`<a href="${url}" target="_blank" rel="noreferrer">${label}</a>`;
  const contactUrl = contact && (URL.canParse(contact) ? contact : `mailto:${contact}`);
  return html`<nav>${showLink(privacyUrl, labels.privacy)}${showLink(contactUrl, labels.contact)}</nav>`;
}

function getContent(screen: Screen, site: Site): Content {
  switch (screen.kind) {
    case "start":
      return addSignOut(showStart(screen, site), site, "last");
    case "code":
      return showCode(screen, site);
    case "review":
      return showReview(screen, site);
    case "obstacle":
      return addSignOut(showObstacle(screen, site), site, "last");
    default:
      return addSignOut(showEnding(screen.kind, screen.link, site), site, screen.kind === "failed" ? "last" : "first");
  }
}

function showStart({ link, problem, hasChanged }: ScreenOfKind<"start">, { words }: Site): Content {
  const { labels, sentences } = words;
  return {
    title: labels.startTitle,
    body: html`${problem && showAlert(words.loginProblems[problem])}${hasChanged && showAlert(sentences.recordChanged)}
      ${showQuestion(link, words)}
      <p>${sentences.seeFirst}</p>
      <small>${sentences.checkAddress}</small>`,
    actions: [
      showButton("login", labels.signIn),
      showButton("decline", labels.decline),
      html`<a href="?code">${labels.useCode}</a>`,
    ],
  };
}

function showCode({ link, problem }: ScreenOfKind<"code">, { words, login }: Site): Content {
  const { labels, sentences } = words;
  return {
    title: labels.codeTitle,
    body: html`${problem === undefined ? showQuestion(link, words) : showAlert(words.codeProblems[problem])}
      <label>${labels.code}
        <input form="form" name="code" maxlength="64" autocomplete="one-time-code" autocapitalize="characters" spellcheck="false">
      </label>
      <label><input form="form" type="checkbox" name="remember">${labels.remember}</label>
      <small>${sentences.seeFirst} ${sentences.getCode}</small>
      <small>${sentences.ownKey}</small>`,
    actions: [
      showButton("code", labels.next),
      showButton("decline", labels.decline),
      login && showButton("login", labels.signIn),
    ],
  };
}

function showReview({ link, review, hasChanged }: ScreenOfKind<"review">, site: Site): Content {
  const { words } = site;
  const { labels, sentences } = words;
  const { record, answer, token, sentPapers } = review;
  const sentName = sentPapers && html`<dt>${labels.sentName}</dt><dd><bdi>${sentPapers.name}</bdi></dd>`;

  const fields = record.kind === "attribute" ? [record.attribute] : record.scorecard.fields;
  const values = fields.map((field, index) => {
    const value = formatValue(valuesOf(record)[index] ?? 0n, field, words);
    return html`<dd>${formatName(field, words)}: <b>${value}</b></dd>`;
  });

  return {
    title: answer ? labels.shareYes : labels.shareNo,
    body: html`${hasChanged && showAlert(sentences.recordChanged)}${showWarning(review, words)}
      ${showQuestion(link, words, sentName)}
      <dl><dt>${labels.record}</dt>${values}</dl>
      <small>${sentences.alsoSent} ${sentences.forever}</small>
      <input form="form" type="hidden" name="token" value="${token}">`,
    actions: [showButton("agree", labels.agree), showButton("decline", labels.decline), showSwitch(site)],
  };
}

function showWarning({ knowledge: { isClosingIn, revealed } }: Review, words: Words): Html | undefined {
  if (!isClosingIn) return undefined;

  const { closingIn, together } = words.sentences;
  const ranges = revealed.values.map(({ attribute, intervals }) => formatIntervals(intervals, attribute, words));
  return showAlert(ranges.length === 0 ? closingIn : `${closingIn} ${together} ${ranges.join("; ")}.`);
}

function showObstacle({ obstacle }: ScreenOfKind<"obstacle">, site: Site): Content {
  const { words, identifier } = site;
  const [title, advice] = words.obstacles[obstacle];
  const needed =
    obstacle === "otherPerson" &&
    identifier &&
    html`<dl><dt>${words.labels.identifier}</dt><dd>${formatName({ name: identifier }, words)}</dd></dl>`;

  const actions = [showButton("decline", words.labels.decline), showSwitch(site)];
  const mayBeWrongLogin = site.login !== undefined && ["otherPerson", "unknownLogin"].includes(obstacle);
  return {
    title,
    body: html`<p>${advice}</p>${needed}<small>${words.sentences.noReason}</small>`,
    actions: mayBeWrongLogin ? actions.toReversed() : actions,
  };
}

function showEnding(ending: Ending, link: Link | undefined, { words }: Site): Content {
  const [title, advice] = words.endings[ending];
  const body = html`<p>${advice}</p>`;
  if (ending === "sending")
    return { title, body: html`<progress aria-label="${title}"></progress>${body}`, actions: [] };
  if (ending === "failed") return { title, body, actions: [html`<a href="?">${words.labels.retry}</a>`] };

  const back = link?.returnUrl;
  return { title, body, actions: [back && html`<a href="${back}">${words.labels.backTo} ${new URL(back).host}</a>`] };
}

/** Warns on a screen that may be the person's last. */
function addSignOut(content: Content, { logout, words }: Site, position: "first" | "last"): Content {
  if (logout === undefined) return content;

  const { labels, sentences } = words;
  const advice = logout.url === undefined ? sentences.signOutElsewhere : sentences.signOutHere;
  const body = html`${content.body}${showAlert(`${sentences.stillSignedIn} ${advice}`)}`;
  if (logout.url === undefined) return { ...content, body };

  // If the issuer doesn't lead back, this tab keeps the way to the asker.
  const target = logout.returns ? "_self" : "_blank";
  const button = html`<button name="action" value="signOut" formtarget="${target}">${labels.signOut}</button>`;
  const actions = position === "first" ? [button, content.actions] : [content.actions, button];
  return { ...content, body, actions };
}

function showQuestion({ request, returnUrl }: Link, words: Words, more?: Html): Html {
  const { labels } = words;
  const site = returnUrl && html` <small>${new URL(returnUrl).host}</small>`;
  return html`<dl>
    <dt>${labels.question}</dt><dd><b>${formatStatement(request.statement, words)}</b></dd>
    <dt>${labels.asker}</dt><dd><bdi>${request.askerName ?? labels.unnamed}</bdi>${site}</dd>${more}
  </dl>`;
}

function showSwitch({ login, words }: Site): Html {
  return showButton("switch", login === undefined ? words.labels.signOut : words.labels.switchAccount);
}

function showButton(action: string, label: string): Html {
  return html`<button name="action" value="${action}">${label}</button>`;
}

function showAlert(text: string): Html {
  return html`<p class="alert" role="alert">${text}</p>`;
}
