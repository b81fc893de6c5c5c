<!DOCTYPE d [<!ENTITY e 'x'>]><domain><name>&e;</name></domain>
