import { readFile } from 'node:fs/promises';
import { Visitor } from '../../harness/index.js';
import { PASSWORD } from './dokuwiki.js';

/** A visitor who knows DokuWiki's pages. */
export class Reader extends Visitor {
  async signIn() {
    await this.page.getByRole('link', { name: 'Log In' }).click();
    await this.page.getByLabel('Username').fill('ada');
    await this.page.getByLabel('Password').fill(PASSWORD);
    await this.page.getByRole('button', { name: 'Log In' }).click();
    await this.finds('a:has-text("Log Out")');
  }

  signOut() {
    return this.page.getByRole('link', { name: 'Log Out' }).click();
  }

  /** Opens the editor, and replaces the page's text. @param {string} text */
  async write(text) {
    await this.page.getByRole('link', { name: 'Edit this page' }).click();
    await this.page.locator('#wiki__text').fill(text);
  }

  save() {
    return this.page.getByRole('button', { name: 'Save' }).click();
  }

  /** Uploads a file in the editor's popup. @param {string} name @param {Buffer} buffer */
  async upload(name, buffer) {
    const [popup] = await Promise.all([this.page.waitForEvent('popup'), this.page.getByTitle('Add Images and other files').click()]);
    await popup.locator('.qq-upload-button input').setInputFiles({ name, buffer, mimeType: 'application/octet-stream' });
    await popup.locator('#mediamanager__upload_button').click();
    await popup.locator('.qq-upload-success').getByRole('link', { name }).waitFor();
    await popup.close();
  }

  /** Follows a link to a file, and returns its bytes. @param {string} name */
  async download(name) {
    const [download] = await Promise.all([this.page.waitForEvent('download'), this.page.getByRole('link', { name }).click()]);
    return readFile(await download.path());
  }

  /** Returns the browser's cookies as a header. @param {string} [prefix]  of their names */
  async cookies(prefix = '') {
    const all = await this.page.context().cookies();
    return all.filter(({ name }) => name.startsWith(prefix)).map(({ name, value }) => `${name}=${value}`).join('; ');
  }
}
