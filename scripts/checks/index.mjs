// The project's own checks. Each check gets all project files and returns a list of problems.
import * as forbidden from './forbidden.mjs'
import * as guides from './guides.mjs'
import * as links from './links.mjs'
import * as manualWords from './manual-words.mjs'
import * as namedPages from './named-pages.mjs'
import * as requirementIds from './requirement-ids.mjs'
import * as shell from './shell.mjs'
import * as specPage from './spec-page.mjs'
import * as testLists from './test-lists.mjs'

export const ownChecks = [requirementIds, testLists, forbidden, links, namedPages, manualWords, guides, specPage, shell]
