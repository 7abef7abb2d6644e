import { existsSync, readFileSync, statSync } from 'node:fs'
import { posix } from 'node:path'
import { defineConfig } from 'vitepress'
import { tabs } from './tabs.mjs'

const root = new URL('../../', import.meta.url).pathname

/** Where the files that are not pages can be browsed. Without it they are named but not linked. */
const source = process.env.SOURCE_URL

/**
 * The place of a Markdown file of the repository on the site. Each page is a directory of its own, so that
 * any web server answers at the address without an ending.
 */
function place(file) {
  const name = file
    .replace(/^docs\/operations\/(?=runbooks\.md$)/, '')
    .replace(/^docs\/(?!README\.md$)/, '')
    .replace(/(^|\/)README\.md$/, '$1index.md')
    .replace(/^SECURITY\.md$/, 'security-policy.md')
    .replace(/^[A-Z_]+\.md$/, (upper) => upper.toLowerCase())
  return name.endsWith('index.md') ? name : name.replace(/\.md$/, '/index.md')
}

/** Where a link of a Markdown file leads on the site. Links in the repository stay those that a reader of the sources follows. */
function target(href, file) {
  if (/^([a-z]+:|#|\/)/i.test(href)) {
    return href
  }
  const [path, anchor] = href.split('#')
  let linked = posix.join(posix.dirname(file), decodeURI(path)).replace(/\/$/, '')
  if (!existsSync(root + linked)) {
    throw new Error(`${file} links to ${href}, which does not exist`)
  }
  if (statSync(root + linked).isDirectory() && existsSync(`${root}${linked}/README.md`)) {
    linked += '/README.md'
  }
  if (!linked.endsWith('.md')) {
    return source && `${source}/${linked}`
  }
  return `/${place(linked).replace(/index\.md$/, '')}${anchor ? `#${anchor}` : ''}`
}

/** The groups and links of docs/README.md, so that there is one list of all pages. */
function sidebar() {
  const groups = []
  for (const line of readFileSync(`${root}docs/README.md`, 'utf8').split('\n')) {
    const heading = line.match(/^## (.+)/)
    const link = line.match(/^- \[([^\]]+)\]\(([^)]+)\)/)
    if (heading) {
      groups.push({ text: heading[1], collapsed: groups.length > 1, items: [] })
    } else if (link && groups.length > 0) {
      groups.at(-1).items.push({ text: link[1].replaceAll('`', ''), link: target(link[2], 'docs/README.md') })
    }
  }
  return groups
}

export default defineConfig({
  title: 'GoBridge MQTT',
  description: 'A Spring Boot starter for MQTT consumers that must not lose a message',
  base: '/mqtt/',
  srcDir: '..',
  srcExclude: ['**/target/**', '.github/**'],
  rewrites: place,
  ignoreDeadLinks: 'localhostLinks',
  vite: {
    plugins: [
      {
        // Pages outside this directory have no node_modules above them.
        name: 'vue-for-all-pages',
        enforce: 'pre',
        resolveId(id, importer, options) {
          return /^vue($|\/)/.test(id) && importer?.endsWith('.md')
            ? this.resolve(id, new URL(import.meta.url).pathname, { ...options, skipSelf: true })
            : null
        },
      },
    ],
  },
  markdown: {
    // The anchors that GitHub makes, so that one link does for both.
    anchor: { slugify: (heading) => heading.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, '').trim().replaceAll(' ', '-') },
    languageAlias: { properties: 'ini', shell: 'bash' },
    config(md) {
      tabs(md)
      const render = md.renderer.rules.link_open
      md.renderer.rules.link_open = (tokens, index, options, env, self) => {
        const href = target(tokens[index].attrGet('href'), posix.relative(root, env.realPath ?? env.path))
        if (!href) {
          return '<a>'
        }
        tokens[index].attrSet('href', href)
        return render(tokens, index, options, env, self)
      }
      const fence = md.renderer.rules.fence
      md.renderer.rules.fence = (tokens, index, options, env, self) =>
        tokens[index].info === 'mermaid'
          ? `<Diagram source="${encodeURIComponent(tokens[index].content)}" />`
          : fence(tokens, index, options, env, self)
    },
  },
  themeConfig: {
    search: { provider: 'local', options: { detailedView: true } },
    nav: [
      { text: 'Getting started', link: '/getting-started/' },
      { text: 'Documentation', link: '/docs/' },
      { text: 'Runbooks', link: '/runbooks/' },
      { text: 'Changelog', link: '/changelog/' },
      ...(source ? [{ text: 'Source', link: source }] : []),
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    footer: { message: 'Apache License 2.0' },
  },
})
