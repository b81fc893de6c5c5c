---
- name: Create the directory for the package or the key
  ansible.builtin.file:
    path: "{{ '/var/cache/kar' if kar_deb != '' else '/etc/apt/keyrings' }}"
    state: directory
    mode: "0755"

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ kar_deb }}"
    dest: /var/cache/kar/kar.deb
    mode: "0644"
  diff: false
  register: kar_copied
  when: kar_deb != ''

- name: Copy the key of the apt source
  ansible.builtin.copy:
    src: "{{ kar_apt_key }}"
    dest: /etc/apt/keyrings/
    mode: "0644"
  when: kar_apt_source != '' and kar_apt_key != ''

- name: Add the apt source
  ansible.builtin.copy:
    content: "{{ kar_apt_source }}\n"
    dest: /etc/apt/sources.list.d/kar.list
    mode: "0644"
  register: kar_source
  when: kar_apt_source != ''

# In check mode, apt cannot see a package or a source that was not copied.
- name: Install the packages
  when: not (ansible_check_mode and (kar_copied is changed or kar_source is changed))
  block:
    - name: Install from apt's sources
      ansible.builtin.apt:
        name: "{{ kar_packages + ([] if kar_deb != '' else ['kar=' ~ kar_version if kar_version != '' else 'kar']) }}"
        update_cache: true

    - name: Install the package file
      ansible.builtin.apt:
        deb: /var/cache/kar/kar.deb
      when: kar_deb != ''

- name: Start kard
  ansible.builtin.systemd:
    name: kard
    state: started
    enabled: true
  register: kar_started
  failed_when: kar_started is failed and not ansible_check_mode
