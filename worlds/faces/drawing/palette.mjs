// The colours of people, those of the bundled casts and those drawn from a name.

export const SKINS = ['#fbe0cb', '#f5cfae', '#e6b78c', '#d39c6c', '#b57a50', '#96603e', '#eda793'];
export const HAIR_COLOURS = ['#2e2a30', '#4d3528', '#84502f', '#b98a55', '#e3bb5e', '#f2e2ae', '#d5652b', '#a9a6a3', '#efece6'];
export const WALLS = ['#b3d0bd', '#ecce96', '#e6b9b1', '#b2cce0', '#cbc2dc', '#d0d6a2', '#41568a'];
export const CLOTH_COLOURS = ['#a8323a', '#2f5586', '#2f6a4c', '#dba62f', '#74467f', '#2f8083', '#8c6a45', '#3d3a45', '#fffaf0', '#e2ab3f'];
